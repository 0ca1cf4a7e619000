package io.unibus.streams.history.stream;

import io.unibus.streams.jetstream.StreamRecord;

/** Decides which records of a history a member may read. Used by one thread, for one page. */
@FunctionalInterface
public interface RecordVisibility {
    /** The decisions about a record. */
    enum Verdict {
        SHOWN,
        /** The record is left out, because the member cannot decrypt it. */
        WITHHELD,
        /** The page ends before this record; the next page decides about it. */
        NEXT_PAGE
    }

    /** Returns the decision about a record. Must be called in the order of their sequences. */
    Verdict of(StreamRecord record);
}
