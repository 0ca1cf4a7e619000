package io.unibus.cluster.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.GuideShell;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the examples of the guides to tasks and to web servers, with the queue and the identities that they set up for production.
 * The files in {@code src/test/servers/guides} have the code that the pages leave to their reader, and the checks.
 */
final class TaskGuidesIT {
    private static final Path FILES = Path.of("src/test/servers/guides").toAbsolutePath();
    private static final String TASKS = "tasks.md";
    private static final String WEB = "web-servers.md";
    private static final String DEPLOYMENT = "../operation/deployment.md";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);
    private final GuideShell shell = new GuideShell(scenario);

    @Test
    void eachExampleRunsInPythonAndInTypeScript() throws IOException, InterruptedException {
        Path programs = SdkTools.pinned("python3").resolveSibling("");
        tools.installTypeScriptTools();
        shell.joinNewBus("--bus-auth", "enforce");
        shell.export("PATH", programs + ":" + shell.type("printenv PATH").strip());
        shell.type("cp -R '" + FILES + "'/. . && mkdir -p shop examples node_modules/unibus");
        shell.type(GuideShell.block(DEPLOYMENT, "sh", "room create"));

        runPython();
        runTypeScript();

        assertThat(shell.type(GuideShell.block(TASKS, "sh", "job stats"))).contains("fulfil", "refused");
    }

    private void runPython() throws IOException {
        write("shop/tasks.py", "from own_code import *\n" + examples("python", true));
        write("examples/tasks.py", examples("python", false));
        write("examples/flask.py", GuideShell.block(WEB, "python", "import flask"));
        write("examples/logins.py", GuideShell.block(WEB, "python", "logged_in_customer"));
        write("examples/django.py", GuideShell.block(WEB, "python", "transaction.atomic"));
        write("examples/sqlalchemy.py", GuideShell.block(WEB, "python", "session.begin"));
        check("shop.tasks", "python3 check.py");
    }

    private void runTypeScript() throws IOException {
        tools.buildTypeScriptInto(shell.home().resolve("node_modules/unibus"));
        write("tasks.mts", "import { bank, mailer, search, store } from './own-code.mts';\n" + examples("ts", true));
        write("use.mts", "import { app, email } from './tasks.mts';\n" + examples("ts", false));
        write("web.mts", GuideShell.block(WEB, "ts", "placeOrder"));
        shell.type(("'%1$s/.bin/tsc' --noEmit --strict --module nodenext --allowImportingTsExtensions"
                        + " --typeRoots '%1$s/@types' --types node *.mts >&2")
                .formatted(SdkTools.TYPESCRIPT.resolve("node_modules")));
        check("tasks.mts", "node use.mts && node check.mts");
    }

    /** Runs a program as the web server, beside a worker for the target. */
    private void check(String target, String program) throws IOException {
        shell.start(
                "env " + GuideShell.block(DEPLOYMENT, "sh", "cat worker.secret").replace("shop.tasks", target));

        assertThat(shell.type(GuideShell.block(TASKS, "sh", "job submit"))).contains("sent to a@example.com");
        assertThat(shell.type("export UNIBUS_PROFILE_SECRET=$(cat web.secret); " + program))
                .startsWith("sent to a@example.com\ndone\n");

        shell.stopAll();
    }

    /** Returns the examples of the guide to tasks that define tasks, or all its others. */
    private static String examples(String language, boolean definitions) {
        return GuideShell.blocks(TASKS, language)
                .filter(code -> code.contains("app.task") == definitions)
                .collect(joining("\n"));
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(shell.home().resolve(name), text);
    }
}
