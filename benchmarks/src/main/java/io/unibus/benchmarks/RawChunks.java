package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.unibus.protocol.internal.file.FileReservation;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Moves chunks through bare JetStream, with the size, the window and the settings of stored files. The creator closes it. */
final class RawChunks implements Closeable {
    private static final String STREAM = "RAW_CHUNKS";
    private static final int WINDOW = 4;

    private final Connection connection;
    private final byte[] chunk = MessagePath.randomBytes(FileReservation.CHUNK_BYTES);

    /** @param connection to the account {@code HISTORY}; it is closed with this object */
    RawChunks(Connection connection) {
        this.connection = connection;
    }

    /** Creates its stream like that of the files, and with the same leader, since a leader elsewhere costs each chunk a hop. */
    void create() throws Exception {
        JetStreamManagement streams = connection.jetStreamManagement();
        StreamInfo files = streams.getStreamInfo("FILE_CHUNKS");
        streams.addStream(StreamConfiguration.builder(files.getConfiguration())
                .name(STREAM)
                .subjects("raw.>")
                .build());
        long deadline = System.nanoTime() + MessagePath.LIMIT.toNanos();
        while (!leaderOf(streams.getStreamInfo(STREAM)).equals(leaderOf(files))) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(STREAM + " does not move to " + leaderOf(files));
            }
            String preferred = "{\"placement\":{\"preferred\":\"" + leaderOf(files) + "\"}}";
            connection.request(
                    "$JS.API.STREAM.LEADER.STEPDOWN." + STREAM,
                    preferred.getBytes(StandardCharsets.UTF_8),
                    MessagePath.LIMIT);
            Thread.sleep(1_000);
        }
    }

    private static String leaderOf(StreamInfo stream) {
        return Optional.ofNullable(stream.getClusterInfo())
                .map(ClusterInfo::getLeader)
                .orElse("");
    }

    void put(int file, int chunks) throws Exception {
        JetStream stream = connection.jetStream(
                JetStreamOptions.builder().requestTimeout(MessagePath.LIMIT).build());
        inWindow(chunks, number -> stream.publishAsync("raw." + file + "." + number, chunk));
    }

    void get(int file, int chunks) throws Exception {
        inWindow(
                chunks,
                number -> connection
                        .request("$JS.API.DIRECT.GET." + STREAM + ".raw." + file + "." + number, new byte[0])
                        .thenAccept(reply -> {
                            if (reply.getData().length != chunk.length) {
                                throw new IllegalStateException("chunk " + number + " is missing");
                            }
                        }));
    }

    private static void inWindow(int chunks, IntFunction<CompletableFuture<?>> request) throws Exception {
        Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int next = 0; next < chunks || !inFlight.isEmpty(); ) {
            if (next < chunks && inFlight.size() < WINDOW) {
                inFlight.add(request.apply(next++));
            } else {
                inFlight.remove().get(MessagePath.LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            }
        }
    }

    @Override
    public void close() {
        UninterruptedStep.run(connection::close);
    }
}
