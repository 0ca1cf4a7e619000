package io.unibus.cluster.failover;

import io.unibus.client.NodeJsProgram;
import io.unibus.protocol.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Connections of nats.js to the bus, with its defaults, in a process of their own. */
final class NodeJsCrowd implements AutoCloseable {
    private final Process process;
    private volatile long connected;

    private NodeJsCrowd(Process process) {
        this.process = process;
        Thread reader = new Thread(this::readCounts, "node-js-crowd");
        reader.setDaemon(true);
        reader.start();
    }

    /** Begins to connect; {@link NodeJsProgram#install} must have been called. */
    static NodeJsCrowd of(int size, Path seed, List<String> servers) throws IOException {
        List<String> words = new ArrayList<>(List.of(seed.toString(), Integer.toString(size)));
        words.addAll(servers);
        return new NodeJsCrowd(NodeJsProgram.start("bus-crowd.mjs", words.toArray(String[]::new)));
    }

    private void readCounts() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                connected =
                        JsonObject.parse(line.getBytes(StandardCharsets.UTF_8)).requiredLong("connected");
            }
        } catch (IOException e) {
            // it was killed
        }
        connected = 0;
    }

    /** Returns how many are connected now. */
    long connected() {
        return connected;
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(5, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
