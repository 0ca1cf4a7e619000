package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.archive.ArchivedRecord;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.record.QueueBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** A job that has left the ledger in the frame at a position, with those of its records that were in memory then. */
record LeftJob(long position, LedgerJob job, List<ArchivedRecord> records) {
    static LeftJob of(long position, LedgerJob job, LongFunction<Optional<QueueBatch>> inMemory) {
        List<ArchivedRecord> records = new ArrayList<>();
        for (RecordRef wanted : referencesOf(job)) {
            inMemory.apply(wanted.position())
                    .flatMap(batch -> ArchivedRecord.find(batch, wanted))
                    .ifPresent(records::add);
        }
        return new LeftJob(position, job, records);
    }

    /** Returns the result first, so that a job with very many records keeps it among the small ones. */
    private static List<RecordRef> referencesOf(LedgerJob job) {
        List<RecordRef> references = new ArrayList<>();
        job.result().ifPresent(references::add);
        job.records().forEach(references::add);
        return references;
    }

    List<RecordRef> lacking() {
        List<RecordRef> references = referencesOf(job);
        if (references.size() == records.size()) {
            return List.of();
        }
        Set<BinaryId> present = records.stream().map(ArchivedRecord::id).collect(Collectors.toSet());
        references.removeIf(reference -> present.contains(reference.id()));
        return references;
    }

    /** Returns about the memory of its records. */
    long recordWeight() {
        long weight = 0;
        for (ArchivedRecord record : records) {
            weight += record.weight();
        }
        return weight;
    }
}
