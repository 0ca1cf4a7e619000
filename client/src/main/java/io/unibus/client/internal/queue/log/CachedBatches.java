package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.QueueSpace;
import io.unibus.client.internal.queue.record.QueueBatch;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The opened frames in memory, by position. It has those that were used last, and the oldest pinned ones: workers take a backlog
 * from its beginning, which the newest frames must not push out. Not thread-safe.
 */
public final class CachedBatches {
    private static final int RECENT_BYTES = 6 << 20;
    private static final int RECORD_OVERHEAD = 320;

    private record Cached(QueueBatch batch, int size) {}

    /** The least recently used first. */
    private final Map<Long, Cached> recent = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<Long, Cached> backlog = new HashMap<>();
    private final int maxBacklogBytes;
    private int recentBytes;
    private int backlogBytes;

    public CachedBatches(int maxBacklogBytes) {
        this.maxBacklogBytes = maxBacklogBytes;
    }

    public void add(StoredFrame frame, QueueBatch batch, QueueSpace space) {
        Cached added = new Cached(
                batch, frame.bytes().length + RECORD_OVERHEAD * (batch.records().size() + 1));
        recentBytes += put(recent, frame.position(), added);
        for (var oldest = recent.entrySet().iterator(); recentBytes > RECENT_BYTES; oldest.remove()) {
            Map.Entry<Long, Cached> old = oldest.next();
            recentBytes -= old.getValue().size();
            if (backlogBytes < maxBacklogBytes && space.chargeOf(old.getKey()) > 0) {
                backlogBytes += put(backlog, old.getKey(), old.getValue());
            }
        }
    }

    /** Returns the growth in bytes. */
    private static int put(Map<Long, Cached> frames, long position, Cached added) {
        Cached replaced = frames.put(position, added);
        return added.size() - (replaced == null ? 0 : replaced.size());
    }

    public void dropUnpinned(QueueSpace space) {
        backlog.keySet().removeIf(position -> space.chargeOf(position) == 0);
        backlogBytes = backlog.values().stream().mapToInt(Cached::size).sum();
    }

    public Optional<QueueBatch> find(long position) {
        return Optional.ofNullable(recent.getOrDefault(position, backlog.get(position)))
                .map(Cached::batch);
    }

    public boolean contains(long position) {
        return recent.containsKey(position) || backlog.containsKey(position);
    }
}
