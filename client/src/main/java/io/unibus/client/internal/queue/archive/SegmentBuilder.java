package io.unibus.client.internal.queue.archive;

import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LeftJobCodec;
import java.util.Collection;
import java.util.List;

/** Collects jobs for the two files of a segment: one with the jobs and their small records, one with the large records. Not thread-safe. */
public final class SegmentBuilder {
    private static final int SMALL_CONTENT_BYTES = 1 << 10;

    /** The weight of a job's small records beyond which further ones count as large. */
    private static final int SMALL_WEIGHT_OF_JOB = 1 << 20;

    private static final int FULL_JOBS_BYTES = 4 << 20;
    private static final long FULL_VALUES_BYTES =
            Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 32);

    private final BlockPacker jobs = new BlockPacker();
    private final BlockPacker values = new BlockPacker();
    private long valuesLostUntil;

    public void add(LedgerJob job, Collection<ArchivedRecord> records) {
        BinaryOutput small = new BinaryOutput();
        BinaryOutput large = new BinaryOutput();
        long weight = 0;
        for (ArchivedRecord record : records) {
            boolean isSmall = record.contentBytes() <= SMALL_CONTENT_BYTES && weight < SMALL_WEIGHT_OF_JOB;
            weight += isSmall ? record.weight() : 0;
            record.write(isSmall ? small : large);
        }
        jobs.add(
                new BlockEntry(job.id(), LeftJobCodec.encode(job), small.toBytes()),
                job,
                clues -> BlockFilter.traitsOf(job, clues));
        byte[] largeBytes = large.toBytes();
        if (largeBytes.length > 0) {
            values.add(new BlockEntry(job.id(), new byte[0], largeBytes), job, none -> {});
        }
    }

    /** Notes that the log no longer has some records of a job. */
    public void noteIncomplete(LedgerJob job) {
        valuesLostUntil = Math.max(valuesLostUntil, job.ended());
    }

    /** Returns the latest end of an incomplete job, or 0. */
    public long valuesLostUntil() {
        return valuesLostUntil;
    }

    /** Returns whether further jobs belong into the next segment. */
    public boolean isFull() {
        return jobs.packedBytes() >= FULL_JOBS_BYTES || values.packedBytes() >= FULL_VALUES_BYTES;
    }

    public List<JobBlock> jobs() {
        return jobs.finish();
    }

    public List<JobBlock> values() {
        return values.finish();
    }
}
