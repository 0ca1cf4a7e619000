package io.unibus.cli.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.McpPrograms;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Shares a folder with the official {@code server-filesystem}, and reads it with an official client whose root is another folder. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SharedFolderIT {
    private static final String SERVER = "node_modules/@modelcontextprotocol/server-filesystem/dist/index.js";

    @Test
    void clientReadsOnlyTheSharedFolderUnlessRootsArePassed(@TempDir Path directory) throws Exception {
        McpPrograms programs = McpPrograms.install("clients");
        Path docs = Files.createDirectory(directory.resolve("docs")).toRealPath();
        Path workspace = Files.createDirectory(directory.resolve("workspace")).toRealPath();
        List<String> server = programs.command(SERVER, docs.toString());
        List<String> client = programs.command(
                "clients/read-with-roots.mjs",
                workspace.toString(),
                Files.writeString(docs.resolve("a.txt"), "shared").toString(),
                Files.writeString(workspace.resolve("b.txt"), "private").toString());

        try (ServiceScene scene = new ServiceScene(directory)) {
            assertThat(read(client, bridge(scene, "files", "", server))).containsExactly("shared", "denied");
            assertThat(read(client, bridge(scene, "open", "--pass-roots", server)))
                    .containsExactly("denied", "private");
        }
    }

    /** Starts both commands, and returns {@code connect}. */
    private static Process bridge(ServiceScene scene, String name, String options, List<String> server)
            throws IOException {
        Process expose = scene.start("bob", "mcp expose team " + name + " " + options, server.toArray(String[]::new));
        Process connect = scene.start("alice", "mcp connect team " + name + " --from Bob --wait 30s");
        assertThat(expose.errorReader(UTF_8).readLine()).startsWith("exposing");
        return connect;
    }

    private static List<String> read(List<String> command, Process connect) throws IOException, InterruptedException {
        Process client = new ProcessBuilder(command).start();
        List<Thread> pipes = List.of(pipe(client, connect), pipe(connect, client));
        try {
            return client.errorReader(UTF_8).lines().toList();
        } finally {
            client.destroyForcibly();
            for (Thread pipe : pipes) {
                pipe.join(HangLimit.MILLIS);
            }
        }
    }

    private static Thread pipe(Process from, Process to) {
        Thread thread = new Thread(() -> copy(from, to), "pipe");
        thread.start();
        return thread;
    }

    private static void copy(Process from, Process to) {
        byte[] piece = new byte[8192];
        try (OutputStream target = to.getOutputStream()) {
            for (int count; (count = from.getInputStream().read(piece)) >= 0; ) {
                target.write(piece, 0, count);
                target.flush();
            }
        } catch (IOException e) {
            // One of the two has exited.
        }
    }
}
