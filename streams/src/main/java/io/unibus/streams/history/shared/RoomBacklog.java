package io.unibus.streams.history.shared;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Predicate;

/** The messages of one room that wait for their positions on this node. Guarded by its {@link HistorySequencer}. */
final class RoomBacklog {
    /** The memory of a waiting message beside its bytes. */
    static final int OVERHEAD = 200;

    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long bytes;

    /** The number of messages that go one by one, since one of them is a duplicate. */
    private int singles;

    /** @param expectedLast the position that the publisher requires to be the last, as a stream lets it */
    record Waiting(PeerMessage message, UUID key, Optional<String> expectedLast, long sinceNanos) {
        static Waiting of(Message received, long nanos) {
            Headers headers = Objects.requireNonNullElseGet(received.getHeaders(), Headers::new);
            return new Waiting(
                    PeerMessage.of(headers, received.getData()),
                    ShardWrite.keyOf(first(headers, PeerMessage.ID)),
                    first(headers, "Nats-Expected-Last-Sequence")
                            .or(() -> first(headers, "Nats-Expected-Last-Subject-Sequence")),
                    nanos);
        }

        private static Optional<String> first(Headers headers, String name) {
            return Optional.ofNullable(headers.getFirst(name)).filter(value -> !value.isEmpty());
        }

        long bytes() {
            return (long) OVERHEAD + message.headerBlock().length + message.data().length;
        }

        private boolean mayFollow(RecordMark last) {
            return expectedLast
                    .map(position -> position.equals(String.valueOf(last.position())))
                    .orElse(true);
        }
    }

    void add(Waiting message) {
        waiting.add(message);
        bytes += message.bytes();
    }

    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Drops the first messages for as long as a test holds. */
    void dropWhile(Predicate<Waiting> test) {
        while (!waiting.isEmpty() && test.test(waiting.element())) {
            drop(1);
        }
    }

    void drop(int count) {
        for (int i = 0; i < count; i++) {
            bytes -= waiting.remove().bytes();
        }
        singles = Math.max(0, singles - count);
    }

    /** Handles a write that was refused for a duplicate. */
    void dropDuplicate(ShardWrite refused) {
        if (refused.count() == 1) {
            drop(1);
        } else {
            singles = refused.count();
        }
    }

    /**
     * Drops the first messages that expect another head, and returns whether the next may follow this one. A message that arrived
     * after the leader was asked stays, since its publisher may know a record that this node has missed.
     */
    boolean skipConflicts(RecordMark head, long askedNanos) {
        dropWhile(first -> !first.mayFollow(head) && first.sinceNanos() - askedNanos <= 0);
        return !waiting.isEmpty() && waiting.element().mayFollow(head);
    }

    /** Returns the write of the first messages, which stay until they are dropped. */
    ShardWrite draft(SharedRoom room, RecordMark head, long now) {
        ShardWrite write = new ShardWrite(room, head);
        for (Waiting next : waiting) {
            if (write.isFull() || (singles > 0 && write.count() == 1) || !next.mayFollow(write.last())) {
                break;
            }
            write.addMessage(next.message(), next.key(), write.last().position() + 1, now, /* hasReceipt= */ true);
        }
        return write;
    }
}
