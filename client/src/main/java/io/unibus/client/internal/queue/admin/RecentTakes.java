package io.unibus.client.internal.queue.admin;

import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The last take of each worker that this client has read. Only takes show a worker's rate limit and whom it allows. Guarded by the
 * ledger's monitor.
 */
public final class RecentTakes implements LedgerObserver {
    private static final int MAX_ENTRIES = 256;

    /** @param time by the worker's clock */
    record SeenTake(Endpoint worker, QueueRecord.Take take, long time, boolean gotJobs) {}

    private record Key(WriterId writer, String service) {}

    private final Map<Key, SeenTake> takes = new LinkedHashMap<>();

    @Override
    public void replaced(Optional<StoredCheckpoint> origin, List<StoredCheckpoint> unreadable) {
        takes.clear();
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        counted.ifPresent(batch -> {
            for (int i = 0; i < batch.records().size(); i++) {
                RecordVerdict verdict = effect.verdicts().get(i);
                if (batch.records().get(i) instanceof QueueRecord.Take take
                        && verdict.kind() == RecordVerdict.Kind.APPLIED) {
                    add(batch, take, !verdict.jobs().isEmpty());
                }
            }
        });
    }

    private void add(QueueBatch batch, QueueRecord.Take take, boolean gotJobs) {
        Key key = new Key(batch.writer(), take.service());
        takes.remove(key);
        takes.put(key, new SeenTake(batch.writer().sender(), take, batch.time(), gotJobs));
        if (takes.size() > MAX_ENTRIES) {
            takes.remove(takes.keySet().iterator().next());
        }
    }

    /** Returns at most one take for each instance, the latest first. A member is named once for each of its instances. */
    public List<SeenTake> of(String service, List<Endpoint> instances) {
        List<SeenTake> latestFirst = new ArrayList<>(takes.values());
        Collections.reverse(latestFirst);
        List<Endpoint> left = new ArrayList<>(instances);
        List<SeenTake> found = new ArrayList<>();
        for (SeenTake seen : latestFirst) {
            if (seen.take().service().equals(service) && left.remove(seen.worker())) {
                found.add(seen);
            }
        }
        return found;
    }
}
