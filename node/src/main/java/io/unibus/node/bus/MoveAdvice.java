package io.unibus.node.bus;

import io.unibus.node.bus.peers.LocalPeers;
import io.unibus.store.kv.Deadline;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Advises the peers of this node to move to one that is ready, at most every 5 s. Not thread-safe. */
final class MoveAdvice {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final LocalPeers peers;
    private final HintPublisher hints;
    private final LongSupplier nanoTime;
    private Deadline next;

    MoveAdvice(LocalPeers peers, HintPublisher hints, LongSupplier nanoTime) {
        this.peers = peers;
        this.hints = hints;
        this.nanoTime = nanoTime;
        this.next = Deadline.in(Duration.ZERO, nanoTime);
    }

    void repeat() {
        if (next.hasPassed()) {
            next = Deadline.in(INTERVAL, nanoTime);
            hints.publishNoMajority(peers.endpoints());
        }
    }
}
