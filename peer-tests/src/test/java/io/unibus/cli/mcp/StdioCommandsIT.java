package io.unibus.cli.mcp;

import static io.unibus.cli.call.ServiceScene.awaitGone;
import static io.unibus.cli.call.ServiceScene.exitCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.gateway.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code mcp expose} and {@code mcp connect} as processes, and kills them. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class StdioCommandsIT {
    private static ServiceScene scene;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path directory) {
        scene = new ServiceScene(directory);
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void killedClientGivesUpItsPlaceAndKilledExposeLeavesNoProcess() throws Exception {
        Process expose = expose("single --concurrency 1 --allow Alice");
        Process killed = connect("single");
        Process next = connect("single");
        String first = McpPipes.of(killed).ask(1, "initialize");

        killed.destroyForcibly();

        String second = McpPipes.of(next).ask(1, "initialize");
        awaitGone(first);
        expose.toHandle().destroyForcibly();
        awaitGone(second);
        assertThat(expose.errorReader(StandardCharsets.UTF_8).lines())
                .contains("a warning")
                .anyMatch(line -> line.endsWith("the client was silent for 6 s while no place was free"));
    }

    @Test
    void clientOutlivesAnExposeThatIsKilledOrStopped() throws Exception {
        Process killed = expose("restarted");
        Process connect = connect("restarted");
        McpPipes client = McpPipes.of(connect);
        client.ask(1, "initialize");
        client.send(McpPipes.request(2, "hang"));

        killed.destroyForcibly();
        Process stopped = expose("restarted");
        client.error(Json.of(2), "peer-lost");
        client.send(McpPipes.request(3, "hang"));
        String pids = client.ask(4, "tools/list");
        stopped.toHandle().destroy();

        client.error(Json.of(3), "cancelled");
        assertThat(exitCode(stopped)).isZero();
        awaitGone(pids);
        client.endInput();
        assertThat(exitCode(connect)).isZero();
    }

    private Process expose(String words) throws IOException {
        String[] server = Stream.concat(Stream.of("--"), McpPipes.server(directory.resolve("transcript")).stream())
                .toArray(String[]::new);
        Process expose = scene.start("bob", "mcp expose team " + words, server);
        assertThat(expose.errorReader(StandardCharsets.UTF_8).readLine()).startsWith("exposing ");
        return expose;
    }

    private static Process connect(String name) throws IOException {
        return scene.start("alice", "mcp connect team " + name + " --wait 25s");
    }
}
