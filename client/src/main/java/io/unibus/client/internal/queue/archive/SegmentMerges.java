package io.unibus.client.internal.queue.archive;

import io.unibus.client.internal.queue.ledger.LedgerArchive;
import io.unibus.client.internal.queue.record.ArchiveFile;
import java.util.ArrayList;
import java.util.List;

/** Chooses the small files that a new one absorbs. A node counts at least 512 KiB for each file, and a lookup reads the head of each. */
public final class SegmentMerges {
    /** The size from which a file is never written again. */
    private static final long FINAL_BYTES = 2 << 20;

    private static final int MOST_SMALL_FILES = 7;

    /** A file goes only when its last job has reached the age, so it spans no more than this part of that. */
    private static final int PARTS_OF_AGE = 8;

    private SegmentMerges() {}

    /** Returns some of the last files of a list, newest first. */
    public static List<ArchiveFile> absorbedBy(
            List<JobBlock> added, List<LedgerArchive.Segment> listed, long now, long maxAge) {
        List<ArchiveFile> small = new ArrayList<>();
        long bytes = 0;
        for (int i = listed.size() - 1; i >= 0 && small.size() < MOST_SMALL_FILES && bytes < FINAL_BYTES; i--) {
            LedgerArchive.Segment segment = listed.get(i);
            if (segment.file().size() >= FINAL_BYTES || segment.since() < now - maxAge / PARTS_OF_AGE) {
                break;
            }
            small.add(segment.file());
            bytes += segment.file().size();
        }
        bytes += added.stream().mapToLong(JobBlock::weight).sum();
        return small.size() == MOST_SMALL_FILES || bytes >= FINAL_BYTES ? small : List.of();
    }
}
