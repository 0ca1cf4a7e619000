package io.unibus.client.internal.inspect;

import java.util.Optional;

/**
 * The part of a queue's space that one kind of thing holds. Jobs count with their steps, signals and the results of their children.
 *
 * @param service that of jobs; empty for values and schedules
 * @param share its part of {@link io.unibus.client.job.QueueStats#fullness}. A frame that several hold counts for the first holder.
 */
public record SpaceUse(Holder holder, Optional<String> service, long count, double share) {
    /** The holders. Failed jobs come last, so that forgetting them all frees their whole share. */
    public enum Holder {
        /** The values in which conversations are stored. */
        TURNS,
        VALUES,
        SCHEDULES,
        RUNNING,
        WAITING,
        DELAYED,
        FAILED
    }
}
