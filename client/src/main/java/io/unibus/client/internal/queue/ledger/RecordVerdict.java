package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import java.util.List;

/**
 * The effect of one record.
 *
 * @param jobs the job that a submission has added or repeats, or those that a take has got
 */
public record RecordVerdict(Kind kind, List<BinaryId> jobs) {
    static final RecordVerdict APPLIED = new RecordVerdict(Kind.APPLIED, List.of());
    static final RecordVerdict IGNORED = new RecordVerdict(Kind.IGNORED, List.of());
    static final RecordVerdict FULL = new RecordVerdict(Kind.FULL, List.of());
    static final RecordVerdict DENIED = new RecordVerdict(Kind.DENIED, List.of());
    static final RecordVerdict FORBIDDEN = new RecordVerdict(Kind.FORBIDDEN, List.of());

    public enum Kind {
        APPLIED,
        /** Its job or schedule is not in the state that it requires. */
        IGNORED,
        DUPLICATE,
        FULL,
        /** Its sender is neither the submitter nor an owner. */
        DENIED,
        /** Its sender lacks the right for it. */
        FORBIDDEN
    }
}
