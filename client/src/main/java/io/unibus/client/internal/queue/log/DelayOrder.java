package io.unibus.client.internal.queue.log;

import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Divides a list of jobs into those that stay for long and the others, which then need only a frame of each kind. The others may be written
 * first, since a job counts as staying if an earlier one with its group or key does. Not thread-safe.
 */
public final class DelayOrder {
    private static final Duration LONG_DELAY = Duration.ofHours(1);

    private record Bond(String service, boolean isKey, String name) {}

    private final Instant now;
    private final Set<Bond> staying = new HashSet<>();

    public DelayOrder(Instant now) {
        this.now = now;
    }

    /** Takes the next job of the list, and returns whether it will pin its frame for long. */
    public boolean stays(JobRequest job) {
        List<Bond> bonds = new ArrayList<>(2);
        job.key().ifPresent(key -> bonds.add(new Bond(job.service(), true, key)));
        job.group().ifPresent(group -> bonds.add(new Bond(job.service(), false, group)));
        boolean stays = !Collections.disjoint(staying, bonds)
                || job.at()
                        .or(() -> job.delay().map(now::plus))
                        .filter(now.plus(LONG_DELAY)::isBefore)
                        .isPresent();
        if (stays) {
            staying.addAll(bonds);
        }
        return stays;
    }
}
