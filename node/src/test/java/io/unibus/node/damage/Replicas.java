package io.unibus.node.damage;

import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.StreamReport.Digest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Makes up the reports of three servers about one stream. n1 leads, and calls its followers current. */
final class Replicas {
    private static final List<ReplicaReport> FOLLOWERS = List.of(follower("n2"), follower("n3"));

    private Replicas() {}

    static Digest range(long first, long last, long holes) {
        return new Digest(last - first + 1 - holes, 0, first, last, 1, holes);
    }

    /** Returns the reports of n1, n2 and so on. The others are silent. */
    static List<ServerReport> of(String stream, Optional<Instant> firstExpiry, Digest... replicas) {
        return IntStream.range(0, replicas.length)
                .mapToObj(index -> new ServerReport(
                        "n" + (index + 1),
                        "ID",
                        "2.15.1",
                        "n1",
                        3,
                        FOLLOWERS,
                        Map.of(stream, new StreamReport("n1", 3, FOLLOWERS, replicas[index], 0, firstExpiry))))
                .toList();
    }

    private static ReplicaReport follower(String name) {
        return new ReplicaReport(name, true, false, Duration.ofMillis(500), 0);
    }
}
