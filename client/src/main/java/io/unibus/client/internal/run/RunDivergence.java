package io.unibus.client.internal.run;

/**
 * The reason for which a replay must not go on.
 *
 * @param gated the id of the new step at which it has diverged; empty if there is none
 */
record RunDivergence(String reason, Sequel sequel, String gated) {
    /** The ways in which the job goes on. */
    enum Sequel {
        /** It is replayed at once, at the pace of its past. */
        PACE,
        /** It is stuck, and its later replays are paced. */
        STICK,
        /** It is stuck for a reason in which time plays no part. */
        STICK_UNPACED
    }
}
