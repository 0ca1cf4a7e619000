package io.unibus.client.internal.job.history;

import io.unibus.client.call.InstanceInfo;
import io.unibus.client.internal.state.MessagePosition;
import java.time.Duration;
import java.util.List;

/**
 * The order in which the present workers of a service claim a job, by a hash of job and instance. It only spares claims that
 * would lose, so the workers need not agree on who is present. Immutable.
 */
final class WorkerRanks {
    private static final Duration STEP = Duration.ofMillis(200);
    private static final int LAST_RANK = 10;

    private final long own;
    private final long[] others;

    WorkerRanks(List<InstanceInfo> present, String service) {
        List<InstanceInfo> workers = present.stream()
                .filter(instance -> instance.services().stream()
                        .anyMatch(offer -> offer.takesJobs() && offer.name().equals(service)))
                .toList();
        this.own = workers.stream()
                .filter(InstanceInfo::isMine)
                .mapToLong(WorkerRanks::number)
                .findFirst()
                .orElse(0);
        this.others = workers.stream()
                .filter(instance -> !instance.isMine())
                .mapToLong(WorkerRanks::number)
                .toArray();
    }

    private static long number(InstanceInfo instance) {
        return Long.parseUnsignedLong(instance.id(), 0, 16, 16);
    }

    /** Returns the nanoseconds for which this client leaves a free job to others. */
    long delay(JobEntry job) {
        MessagePosition place = job.origin().position();
        long seed = mix(mix(place.position()) + place.index()) + job.attempts();
        long score = mix(seed ^ own);
        int rank = 0;
        for (int i = 0; i < others.length && rank < LAST_RANK; i++) {
            rank += mix(seed ^ others[i]) > score ? 1 : 0;
        }
        return rank * STEP.toNanos();
    }

    /** Returns the output of SplitMix64 for a state. */
    private static long mix(long state) {
        long bits = (state ^ (state >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }
}
