package io.unibus.client.internal.inspect;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The workers of a service, and the work that waits for them.
 *
 * @param slots the number of jobs that the present workers run at once; empty if that is unknown
 * @param overdueTick the earliest tick of its schedules that has passed without a job
 * @param obstacle why its oldest job that waits for a worker does not start, or why its schedule makes no job
 */
public record ServiceLoad(
        String service, OptionalInt slots, Optional<Instant> overdueTick, Optional<StartObstacle> obstacle) {}
