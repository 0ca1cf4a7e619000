package io.unibus.streams.history.transfer;

import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.QueueEntry;
import io.unibus.streams.history.queue.FramePage;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the entries of a queue to its empty second stream, and compares them. The catalog comes first and the log after all entries:
 * the nodes neither serve nor trim a queue whose log ends before its checkpoints, and create no log for it.
 */
final class QueueRestore {
    /** Leaves space for one more value of the largest size in the page that reads a batch back. */
    private static final long BATCH_BYTES = QueueStream.PAGE_BYTES / 4;

    private QueueRestore() {}

    /** @throws StreamUnavailableException when the servers do not take them */
    static void write(HistorySource.Messages source, QueueStream stream) {
        for (var batch = nextBatch(source); !batch.isEmpty(); batch = nextBatch(source)) {
            stream.put(batch);
            Map<String, StreamRecord> stored =
                    stream.get(List.copyOf(batch.keySet()), Freshness.CONFIRMED).orElseThrow();
            batch.forEach((key, bytes) -> {
                StreamRecord value = stored.get(key);
                if (value == null || !Arrays.equals(value.data(), bytes)) {
                    throw new StreamUnavailableException("the copy of its entry " + key + " differs");
                }
            });
        }
    }

    private static Map<String, byte[]> nextBatch(HistorySource.Messages source) {
        Map<String, byte[]> batch = new LinkedHashMap<>();
        for (long bytes = 0; bytes < BATCH_BYTES && batch.size() < FramePage.MAX_POSITIONS; ) {
            Optional<QueueEntry> entry = source.nextEntry();
            if (entry.isEmpty()) {
                break;
            }
            batch.put(entry.get().key(), entry.get().data());
            bytes += entry.get().data().length;
        }
        return batch;
    }
}
