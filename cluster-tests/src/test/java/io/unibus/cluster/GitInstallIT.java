package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Installs both libraries with the command from a git URL, deletes that repository, and uses them. */
@SuppressWarnings("NullAway.Init")
final class GitInstallIT {
    private static final String SMOKE = "'" + Unibus.root().resolve("packaging/smoke/smoke.py") + "'";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @TempDir
    private Path project;

    @Test
    void manifestAtTheRootIsMadeFromThatOfTheLibrary() throws IOException {
        String[] command = {"node", "packaging/src/bundle/git-package.mjs", "--manifest"};

        assertThat(Files.readString(Unibus.root().resolve("package.json")))
                .as("package.json, which `%s` prints", String.join(" ", command))
                .isEqualTo(tools.run(Unibus.root(), command));
    }

    @Test
    void pipGivesTheLibraryAndTheCommand() throws IOException {
        SourceCopy.into(project.resolve("source"), tools);
        run("python -m venv venv && venv/bin/pip install \"git+file://$PWD/source\"");
        run(
                "python -m pip install --no-build-isolation --target alone \"git+file://$PWD/source#subdirectory=sdk/python\"");
        run("rm -rf source");
        Files.writeString(project.resolve("typed.py"), """
                import unibus, unibus.agents, unibus.sync, unibus.testing
                reveal_type(unibus.JobRequest("mail", "hi").service)
                """);

        assertThat(run("venv/bin/python " + SMOKE)).contains("ok file", "ok port");
        assertThat(run("venv/bin/python -c 'import unibus.agents, unibus.sync, unibus.testing'"
                        + " && mypy --strict --python-executable venv/bin/python typed.py"))
                .contains("Revealed type is", "str");
        assertThat(run("venv/bin/pip show --verbose unibus")).contains("[pytest11]", "Typing :: Typed");
        assertThat(run("ls venv/lib/*/site-packages/unibus/docs")).contains("README.md");
        assertThat(project.resolve("alone/unibus/py.typed")).exists();
        assertThat(project.resolve("alone/unibus_bundle")).doesNotExist();
    }

    @Test
    void npmGivesTheLibraryAndTheCommand() throws Exception {
        tools.installTypeScriptTools();
        SourceCopy.into(project.resolve("source"), tools);
        run("echo '{}' >package.json && npm install \"git+file://$PWD/source\" && rm -rf source");
        Files.writeString(project.resolve("typed.mts"), """
                import { connect } from 'unibus';
                import { agent } from 'unibus/agents';
                import * as aiSdk from 'unibus/agents/ai-sdk';
                import { FakeJob } from 'unibus/testing';
                // @ts-expect-error
                export const wrong = () => connect({ wait: 'yes' });
                console.log(typeof agent, typeof aiSdk, typeof FakeJob);
                """);
        Files.copy(Path.of("src/test/agents/package.json"), project.resolve("agents.json"));
        run("npm install \"ai@$(node -p \"require('./agents.json').dependencies.ai\")\" zod");
        Path modules = SdkTools.TYPESCRIPT.resolve("node_modules");

        assertThat(run("python " + SMOKE + " --npm .")).contains("ok file", "ok port");
        assertThat(run(
                        "'%1$s/.bin/tsc' --strict --skipLibCheck --module nodenext --typeRoots '%1$s/@types' --types node typed.mts && node typed.mjs"
                                .formatted(modules)))
                .contains("function object function");
        assertThat(project.resolve("node_modules/unibus/docs/README.md")).exists();
    }

    @Test
    void machineWithoutMavenOrAJdkIsToldWhatItLacks() {
        run("mkdir tools && ln -s \"$(command -v dirname)\" tools");
        String script = Unibus.root().resolve("packaging/src/bundle/stage.sh").toString();

        Unibus.Result result = scenario.unibus()
                .run(
                        new ProcessBuilder(
                                "env", "-i", "PATH=" + project.resolve("tools"), "/bin/sh", script, "unused"),
                        HangLimit.DURATION);

        assertThat(result.exitCode()).isEqualTo(78);
        assertThat(result.errors()).contains("lacks a JDK (17 or newer) and Maven");
    }

    /** Runs a script that finds neither the launcher nor the libraries of this tree. */
    private String run(String script) {
        String path = SdkTools.pinned("python").getParent() + ":" + System.getenv("PATH");
        ProcessBuilder shell =
                new ProcessBuilder(List.of("env", "-u", "UNIBUS_JAR", "PATH=" + path, "sh", "-ec", script));
        return tools.run(shell.directory(project.toFile()));
    }
}
