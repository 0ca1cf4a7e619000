package io.unibus.client.internal.queue.log;

import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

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
        List<Bond> bonds = Stream.concat(
                        job.key().map(key -> new Bond(job.service(), true, key)).stream(),
                        job.group().map(group -> new Bond(job.service(), false, group)).stream())
                .toList();
        boolean stays = bonds.stream().anyMatch(staying::contains)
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
