package io.unibus.node.damage;

import io.unibus.bootstrap.StreamReport.Digest;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * Finds the records that the server of a single node has cut off a block by itself. It does that without a log line when it reads a
 * flipped sequence, and its blocks and the counts of the stream then agree again. Thread-safe.
 *
 * <p>The server's list of lost sequences alone proves nothing: after a kill it includes the blocks that were trimmed since the last
 * index. But only a cut by the running server leaves the counts of the subjects too high.
 */
final class TruncationCheck {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final Function<String, JetStreamClient> clients;

    /** @param clients returns the client for the account of a stream */
    TruncationCheck(Function<String, JetStreamClient> clients) {
        this.clients = clients;
    }

    /** @throws IOException when the server does not answer */
    List<FileFault> faultsOf(ReplicaFolder folder, Digest counts) throws IOException {
        JetStreamClient client = clients.apply(folder.stream());
        try {
            boolean isCut = folder.hasKeys()
                    ? counts.subjects() > counts.messages()
                    : Files.isDirectory(folder.path()) && client.countsMissingMessages(folder.stream(), LIMIT);
            List<Long> lost = isCut ? client.lostSequences(folder.stream(), LIMIT) : List.of();
            return lost.isEmpty()
                    ? List.of()
                    : List.of(new FileFault(
                            "nats-server has cut a block off at a bad record",
                            Collections.min(lost),
                            Collections.max(lost)));
        } catch (StreamUnavailableException e) {
            if (!Files.isDirectory(folder.path())) { // the stream was deleted meanwhile
                return List.of();
            }
            throw new IOException(e.getMessage(), e);
        }
    }
}
