package io.unibus.cluster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.NpmDirectory;
import io.unibus.cluster.GuideShell;
import io.unibus.cluster.LoopbackNetwork;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the guides' examples for curl, Flask, OpenAI, A2A and OpenTelemetry from their pages, with those programs and libraries. An unused
 * loopback address stands in for {@code 127.0.0.1}. Needs the packages that {@code .ci/run} installs in {@code $MCP_TEST_TOOLS}.
 */
final class LibraryGuidesIT {
    private static final Path SCRIPTS = Path.of("src/test/ports");

    @RegisterExtension
    static final Scenario SCENARIO = new Scenario();

    private static final GuideShell SHELL = new GuideShell(SCENARIO);

    private final String host = LoopbackNetwork.unused().host(1);

    @BeforeAll
    static void createProject() throws IOException, InterruptedException {
        Path programs = SdkTools.pinned("gunicorn").resolveSibling("");
        SHELL.joinNewBus();
        SHELL.export("PATH", programs + ":" + SHELL.type("printenv PATH").strip());
        SHELL.export("no_proxy", "*");
        SHELL.type("unibus room create team.chat --name alice --history 1h");

        for (String name : List.of("package.json", "package-lock.json", "guide-agent.mjs", "guide-model.mjs")) {
            Files.copy(SCRIPTS.resolve(name), file(name));
        }
        new NpmDirectory(SHELL.home(), Optional.of(programs)).installPackages();
    }

    @AfterEach
    void stopCommands() {
        SHELL.stopAll();
    }

    @Test
    void curlUsesTheGateway() throws IOException {
        List<String> first =
                commands("gateway.md", "unibus gateway --http").lines().toList();
        GuideShell.Background gateway = SHELL.start(first.get(0));
        startAgentOfTutorial();
        gateway.awaitPrinted("gateway ready http=");

        assertThat(SHELL.type(commands("gateway.md", "/calls/ask")))
                .isEqualTo("Hello, alice. Your question has 4 words.\n");

        SHELL.type((first.get(1) + "\n").repeat(9));
        assertThat(SHELL.start(commands("gateway.md", "Last-Event-ID: 7.0")).awaitPrinted("id: 9.0"))
                .contains("id: 8.0", "Build 42 is green")
                .doesNotContain("id: 6.0");

        Files.writeString(file("report.pdf"), "sales");
        SHELL.type(commands("files.md", "curl"));
        assertThat(file("copy.pdf")).hasContent("sales");
    }

    @Test
    void flaskCallsFromForkedWorkersAndUnderGevent() throws IOException {
        save("app.py", "python.md", "python", "import flask");
        startAgentOfTutorial();

        askFlask("--preload", 8000);
        askFlask("gevent", 8001);
    }

    @Test
    void openAiClientsReachAModel() throws IOException {
        save("models.py", "ports.md", "python", "OpenAI");
        save("models.ts", "ports.md", "ts", "OpenAI");
        SHELL.start("node guide-model.mjs " + host).awaitPrinted("ready");
        openPort("llm");

        for (String client : List.of(commands("ports.md", "curl"), "python models.py", "node models.ts")) {
            assertThat(SHELL.type(client)).as(client).contains("model-for-alice");
        }
    }

    @Test
    void anA2aAgentAnswersAndKnowsItsCaller() throws IOException {
        Files.writeString(file("planner.ts"), """
                import { jsonRpcHandler } from '@a2a-js/sdk/server/express';
                import { app, requestHandler } from './guide-agent.mjs';
                """ + example("ports.md", "ts", "userBuilder"));
        save("trip.ts", "ports.md", "ts", "ClientFactory");
        SHELL.start("node planner.ts " + host).awaitPrinted("ready");
        openPort("planner");

        assertThat(SHELL.type("node trip.ts")).containsPattern("Plan a trip for U[A-Z2-7]{55}");
    }

    @Test
    void aTraceFollowsAJobFromPythonToTypeScript() throws IOException, InterruptedException {
        SdkTools tools = new SdkTools(SCENARIO);
        tools.installTypeScriptTools();
        tools.buildTypeScriptInto(file("node_modules/unibus"));
        Files.createSymbolicLink(
                file("node_modules/@opentelemetry"), SdkTools.TYPESCRIPT.resolve("node_modules/@opentelemetry"));
        assertThat(Files.copy(SdkTools.PYTHON.resolve("examples/traced.py"), file("traced.py")))
                .content()
                .contains(example("workers.md", "python", "KINDS"));
        assertThat(Files.copy(SdkTools.TYPESCRIPT.resolve("examples/traced.ts"), file("traced.ts")))
                .content()
                .contains(example("workers.md", "ts", "KINDS"));
        List<String> lines = commands("workers.md", "traced.py")
                .lines()
                .filter(line -> !line.contains(" install "))
                .toList();

        SHELL.type(lines.get(0));
        GuideShell.Background worker = SHELL.start(lines.get(1));
        String printed = SHELL.type(lines.get(2));

        Matcher submit = Pattern.compile(
                        "(?s)\"submit report\".*?\"trace_id\": \"0x(\\w+)\".*?\"span_id\": \"0x(\\w+)\"")
                .matcher(printed);
        assertThat(submit.find()).as(printed).isTrue();
        assertThat(printed).contains("weekly report", "Report on week 12, in trace " + submit.group(1));
        assertThat(worker.awaitPrinted("name: 'work report'")).contains("name: 'write'", "spanId: '" + submit.group(2));
    }

    private void askFlask(String option, int port) throws IOException {
        String address = host + ":" + port;
        SHELL.export("GUNICORN_CMD_ARGS", "--no-control-socket --timeout 120 --bind " + address);
        SHELL.start(commands("python.md", option)).awaitPrinted("Listening at");

        assertThat(SHELL.type("curl -fsS -H 'Content-Type: application/json' -d '\"Who fixed it?\"' http://" + address
                        + "/ask"))
                .isEqualTo("Hello, alice. Your question has 3 words.\n");
    }

    private void startAgentOfTutorial() throws IOException {
        save("agent.py", "tutorial.md", "python", "room.serve");
        SHELL.start("python agent.py").awaitPrinted("The agent is ready.");
    }

    private void openPort(String name) throws IOException {
        SHELL.start(commands("ports.md", "port expose team.chat " + name)).awaitPrinted("serving ");
        SHELL.start(commands("ports.md", "port connect team.chat " + name)).awaitPrinted("listening on ");
    }

    private void save(String name, String page, String language, String text) throws IOException {
        Files.writeString(file(name), example(page, language, text));
    }

    private String commands(String page, String text) {
        return example(page, "sh", text);
    }

    private String example(String page, String language, String text) {
        return GuideShell.block(page, language, text).replace("127.0.0.1", host);
    }

    private static Path file(String name) {
        return SHELL.home().resolve(name);
    }
}
