package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import java.util.List;

/**
 * The effect of one record.
 *
 * @param jobs the job that a submission has added or repeats, or those that a take has got
 * @param version that a put has made, or the one that the name has in place of the expected one
 */
public record RecordVerdict(Kind kind, List<BinaryId> jobs, long version) {
    static final RecordVerdict APPLIED = new RecordVerdict(Kind.APPLIED, List.of());
    static final RecordVerdict IGNORED = new RecordVerdict(Kind.IGNORED, List.of());
    static final RecordVerdict DUPLICATE = new RecordVerdict(Kind.DUPLICATE, List.of());
    static final RecordVerdict FULL = new RecordVerdict(Kind.FULL, List.of());
    static final RecordVerdict DENIED = new RecordVerdict(Kind.DENIED, List.of());
    static final RecordVerdict FORBIDDEN = new RecordVerdict(Kind.FORBIDDEN, List.of());

    public RecordVerdict(Kind kind, List<BinaryId> jobs) {
        this(kind, jobs, 0);
    }

    public enum Kind {
        APPLIED,
        /** Its job, schedule or value is not in the state that it requires. */
        IGNORED,
        DUPLICATE,
        FULL,
        /** Its sender is neither the submitter nor an owner, or may send the job no further signal. */
        DENIED,
        /** Its sender lacks the right for it. */
        FORBIDDEN
    }
}
