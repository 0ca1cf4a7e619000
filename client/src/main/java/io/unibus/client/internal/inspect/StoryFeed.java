package io.unibus.client.internal.inspect;

import java.time.Instant;

/** Reads the ends of jobs in the order of the log. A failed job that is retried ends again. For one thread. */
public interface StoryFeed {
    /** The receiver of a feed. A new feed with one of these cursors goes on directly after that call. */
    interface Listener {
        void ended(JobStory story, String cursor);

        void skipped(Gap gap, String cursor);
    }

    /** A time in which jobs may have ended unseen. */
    record Gap(GapReason reason, Instant since, Instant until) {}

    enum GapReason {
        TRIMMED,
        DAMAGED,
        /** A writer contradicts even the oldest checkpoint, so one of the two is false. */
        DISPUTED,
        /** The log is no longer the one that was read. The feed begins anew, and so may repeat jobs. */
        RESTORED
    }

    enum Progress {
        MORE,
        /** The node does not show what comes next. Ask again after a pause. */
        STALLED,
        AT_END
    }

    /** Reads one page of the log or the archive. It may be repeated after a failed request. */
    Progress read(Listener listener);

    /** Returns the place up to which the log was read. */
    String cursor();
}
