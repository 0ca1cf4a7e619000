package io.unibus.client.internal.job.history;

import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceInfo;
import io.unibus.client.internal.state.MessagePosition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The order in which the present workers of a service claim a job, by a hash of job and instance. It only spares claims that
 * would lose, so the workers need not agree on who is present. Immutable.
 */
final class WorkerRanks {
    private static final Duration STEP = Duration.ofMillis(200);
    private static final int LAST_RANK = 10;

    /**
     * The other instances of one member.
     *
     * @param full how many of them have no free slot. Claims name no instance, so it is unknown which
     */
    private record Rivals(List<Long> numbers, long full) {}

    private final long own;
    private final List<Rivals> rivals;

    /** @param claims the latest claim of each job of the service that another client holds */
    WorkerRanks(List<InstanceInfo> present, String service, List<RecordOrigin> claims) {
        this.own = present.stream()
                .filter(InstanceInfo::isMine)
                .mapToLong(WorkerRanks::number)
                .findFirst()
                .orElse(0);
        this.rivals = present.stream()
                .filter(instance -> !instance.isMine() && slots(instance, service) > 0)
                .collect(Collectors.groupingBy(InstanceInfo::endpoint))
                .values()
                .stream()
                .map(instances -> rivals(instances, service, claims))
                .toList();
    }

    private static Rivals rivals(List<InstanceInfo> instances, String service, List<RecordOrigin> claims) {
        int slots = instances.stream()
                .mapToInt(instance -> slots(instance, service))
                .min()
                .orElseThrow();
        Map<String, Long> held = claims.stream()
                .filter(claim -> claim.sender().equals(instances.get(0).endpoint()))
                .collect(Collectors.groupingBy(RecordOrigin::session, Collectors.counting()));
        return new Rivals(
                instances.stream().map(WorkerRanks::number).toList(),
                held.values().stream().filter(jobs -> jobs >= slots).count());
    }

    private static int slots(InstanceInfo instance, String service) {
        return instance.services().stream()
                .filter(offer -> offer.takesJobs() && offer.name().equals(service))
                .mapToInt(ServiceInfo::capacity)
                .sum();
    }

    private static long number(InstanceInfo instance) {
        return Long.parseUnsignedLong(instance.id(), 0, 16, 16);
    }

    /** Returns the nanoseconds for which this client leaves a free job to others that have a free slot. */
    long delay(JobEntry job) {
        return delay(job, Rivals::full);
    }

    /** Returns the delay if no worker were full. Choosing by it keeps workers that become free together from claiming the same jobs. */
    long delayAmongAll(JobEntry job) {
        return delay(job, member -> 0);
    }

    private long delay(JobEntry job, ToLongFunction<Rivals> skipped) {
        MessagePosition place = job.origin().position();
        long seed = mix(mix(place.position()) + place.index()) + job.attempts();
        long score = mix(seed ^ own);
        long rank = 0;
        for (Rivals member : rivals) {
            int ahead = 0;
            for (long other : member.numbers()) {
                ahead += mix(seed ^ other) > score ? 1 : 0;
            }
            rank += Math.max(0, ahead - skipped.applyAsLong(member));
        }
        return Math.min(rank, LAST_RANK) * STEP.toNanos();
    }

    /** Returns the output of SplitMix64 for a state. */
    private static long mix(long state) {
        long bits = (state ^ (state >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }
}
