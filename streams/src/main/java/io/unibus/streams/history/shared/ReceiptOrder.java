package io.unibus.streams.history.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Decides when this node publishes the receipt of a record. Every node sees each record, and a receipt reaches the peers of all
 * nodes. So the node that has written a record publishes its receipt, after those of the room's earlier records, and then tells the
 * others. If it stays silent, they publish it in its place. Thread-safe.
 */
final class ReceiptOrder {
    /** The time that the writer of a record has for its receipt. */
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Limits the records that wait. Beyond it, a room's receipts go out at once, at the price of duplicates. */
    static final long MAX_WAITING_BYTES = 16L << 20;

    private final BiConsumer<RoomId, ShardRecord> publisher;
    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private final Map<RoomId, Line> lines = new HashMap<>();

    @GuardedBy("this")
    private long waitingBytes;

    private record Waiting(ShardRecord record, long dueNanos) {}

    private static final class Line {
        final Queue<Waiting> records = new ArrayDeque<>();

        /** The sequence in the shard up to which receipts are published. It can be known before the record. */
        long published;

        long usedNanos;
    }

    /** @param publisher publishes a receipt, and tells the other nodes; must not block */
    ReceiptOrder(BiConsumer<RoomId, ShardRecord> publisher, LongSupplier nanoTime) {
        this.publisher = publisher;
        this.nanoTime = nanoTime;
    }

    /** Takes a room's next record, whose receipt is either this node's duty or another's. */
    synchronized void stored(RoomId room, ShardRecord record, boolean isOwnDuty) {
        Line line = use(room);
        line.records.add(new Waiting(record, line.usedNanos + (isOwnDuty ? 0 : TIMEOUT.toNanos())));
        waitingBytes += record.mark().size();
        advance(room, line);
    }

    /** Notes that a node has published the receipts of a room up to a sequence of its shard. */
    synchronized void published(RoomId room, long sequence) {
        Line line = use(room);
        line.published = Math.max(line.published, sequence);
        advance(room, line);
    }

    /** Publishes the receipts that are overdue, and forgets idle rooms. */
    synchronized void tick() {
        long now = nanoTime.getAsLong();
        lines.forEach(this::advance);
        lines.values().removeIf(line -> line.records.isEmpty() && now - line.usedNanos > TIMEOUT.toNanos());
    }

    private synchronized Line use(RoomId room) {
        Line line = lines.computeIfAbsent(room, first -> new Line());
        line.usedNanos = nanoTime.getAsLong();
        return line;
    }

    private synchronized void advance(RoomId room, Line line) {
        while (!line.records.isEmpty()) {
            Waiting next = line.records.element();
            boolean isPublished = next.record().mark().sequence() <= line.published;
            if (!isPublished && nanoTime.getAsLong() - next.dueNanos() < 0 && waitingBytes <= MAX_WAITING_BYTES) {
                return;
            }
            waitingBytes -= line.records.remove().record().mark().size();
            if (!isPublished) {
                publisher.accept(room, next.record());
            }
        }
    }
}
