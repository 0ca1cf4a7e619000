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
 * Asks the server that leads a stream which records it has cut off a block. Thread-safe.
 *
 * <p>The server's list of lost sequences alone proves nothing: after a kill it includes the blocks that were trimmed since the last
 * index. But only a cut by the running server leaves the counts of the subjects too high.
 */
final class TruncationCheck {
    private static final String FAULT = "nats-server has cut a block off at a bad record";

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
            List<Long> untrimmed = lost.stream()
                    .filter(sequence -> sequence >= counts.firstSequence())
                    .toList();
            lost = untrimmed.isEmpty() ? lost : untrimmed; // a cut at the oldest record has moved the beginning
            return lost.isEmpty()
                    ? List.of()
                    : List.of(new FileFault(FAULT, Collections.min(lost), Collections.max(lost)));
        } catch (StreamUnavailableException e) {
            if (!Files.isDirectory(folder.path())) { // the stream was deleted meanwhile
                return List.of();
            }
            throw new IOException(e.getMessage(), e);
        }
    }
}
