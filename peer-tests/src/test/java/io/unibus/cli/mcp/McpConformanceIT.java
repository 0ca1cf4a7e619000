package io.unibus.cli.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.McpPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the official conformance suite against a server, directly and through the two commands. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class McpConformanceIT {
    private static final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private static McpPrograms programs;
    private static Path token;
    private static String direct;
    private static ServiceScene scene;

    @BeforeAll
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    static void start(@TempDir Path directory) throws IOException, InterruptedException {
        programs = McpPrograms.install("conformance");
        Process fixture = new ProcessBuilder(programs.command("conformance/fixture-server.mjs"))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        opened.push(fixture::destroyForcibly);
        scene = new ServiceScene(directory);
        opened.push(scene);
        direct = fixture.inputReader(UTF_8).readLine();
        token = directory.resolve("token");
    }

    /** Exposes the server under a name, and returns the URL at the other end. */
    private static String throughRoom(String name, String... options) throws IOException {
        Process expose = scene.start("bob", "mcp expose team " + name + " --allow Alice --http " + direct, options);
        Process connect = scene.start(
                "alice", "mcp connect team " + name + " --from Bob --http 127.0.0.1:0 --token-file " + token);

        assertThat(expose.errorReader(UTF_8).readLine()).isEqualTo("exposing " + name + " in team");
        String ready = connect.inputReader(UTF_8).readLine();
        assertThat(ready).matches("mcp ready http=http://127.0.0.1:\\d+/mcp");
        return ready.substring(ready.indexOf('=') + 1);
    }

    @AfterAll
    static void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void revisionWithSessionsGivesTheSameResultsThroughARoom() throws IOException, InterruptedException {
        assertSameResults("2025-11-25", 44, throughRoom("sessions"));
    }

    @Test
    void statelessRevisionGivesTheSameResultsThroughARoom() throws IOException, InterruptedException {
        // The suite of this revision has scenarios in which the server needs roots.
        assertSameResults("2026-07-28", 164, throughRoom("stateless", "--pass-roots"));
    }

    private static void assertSameResults(String revision, int passing, String throughRoom)
            throws IOException, InterruptedException {
        String expected = programs.run("conformance/run-suite.mjs", revision, direct);
        String relayed = programs.run("conformance/run-suite.mjs", revision, throughRoom, token.toString());

        assertThat(checks(expected, "SUCCESS")).as(expected).hasSize(passing);
        assertThat(checks(expected, "FAILURE"))
                .as("the fixture lacks only the optional extension for tasks")
                .allMatch(check -> check.startsWith("FAILURE tasks-"));
        assertThat(checks(relayed, "[A-Z]+")).as(relayed).isEqualTo(checks(expected, "[A-Z]+"));
    }

    private static List<String> checks(String output, String status) {
        return output.lines()
                .filter(line -> line.matches(status + " \\S+ \\S+"))
                .toList();
    }
}
