package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.record.QueueBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/** Reads many records with few requests, and holds only the frames of one request at a time. */
public final class RecordFetcher {
    private static final int FRAMES_PER_REQUEST = 16;

    private final QueueHost host;
    private final QueueFrameOpener frames;
    private final LongFunction<Optional<QueueBatch>> cache;
    private final BiConsumer<StoredFrame, QueueBatch> onFetched;

    /** The positions that the node lacks. The jobs of one batch would each ask for its frame. */
    private final Set<Long> gone = new HashSet<>(Set.of(0L));

    public RecordFetcher(
            QueueHost host,
            QueueFrameOpener frames,
            LongFunction<Optional<QueueBatch>> cache,
            BiConsumer<StoredFrame, QueueBatch> onFetched) {
        this.host = host;
        this.frames = frames;
        this.cache = cache;
        this.onFetched = onFetched;
    }

    /** Passes on those of the records that still exist, in any order. */
    public void read(Collection<RecordRef> records, BiConsumer<RecordRef, FrameCache.SignedRecord> visitor) {
        read(records, (batch, wanted) -> FrameCache.SignedRecord.find(batch, wanted, frames.members()), visitor);
    }

    <T> void read(
            Collection<RecordRef> records,
            BiFunction<QueueBatch, RecordRef, Optional<T>> finder,
            BiConsumer<RecordRef, T> visitor) {
        Map<Long, List<RecordRef>> lacking = new TreeMap<>();
        for (RecordRef record : records) {
            Optional<T> found = cache.apply(record.position()).flatMap(batch -> finder.apply(batch, record));
            if (found.isPresent()) {
                visitor.accept(record, found.get());
            } else if (!gone.contains(record.position())) {
                lacking.computeIfAbsent(record.position(), first -> new ArrayList<>())
                        .add(record);
            }
        }
        fetch(List.copyOf(lacking.keySet()), (position, batch) -> {
            for (RecordRef record : lacking.getOrDefault(position, List.of())) {
                finder.apply(batch, record).ifPresent(signed -> visitor.accept(record, signed));
            }
        });
    }

    /** Fetches the frames at ascending positions. */
    public void fetch(List<Long> positions, BiConsumer<Long, QueueBatch> visitor) {
        for (int from = 0; from < positions.size(); from += FRAMES_PER_REQUEST) {
            List<Long> asked = positions.subList(from, Math.min(positions.size(), from + FRAMES_PER_REQUEST));
            Set<Long> absent = new HashSet<>(asked);
            for (StoredFrame frame : host.storage().frames(asked)) {
                absent.remove(frame.position());
                frames.batchOf(frame.bytes(), host.runtime().nanoTime()).ifPresent(batch -> {
                    onFetched.accept(frame, batch);
                    visitor.accept(frame.position(), batch);
                });
            }
            gone.addAll(absent);
        }
    }
}
