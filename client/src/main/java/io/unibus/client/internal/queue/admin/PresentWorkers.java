package io.unibus.client.internal.queue.admin;

import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceInfo;
import io.unibus.protocol.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The workers of a queue, as they have announced themselves. Immutable. */
final class PresentWorkers {
    /** Stands for a time in which announcements may be missing. */
    static final PresentWorkers UNKNOWN = new PresentWorkers(List.of(), false);

    private record Offer(Endpoint member, ServiceInfo service) {}

    private final List<Offer> offers;
    private final boolean isComplete;

    private PresentWorkers(List<Offer> offers, boolean isComplete) {
        this.offers = offers;
        this.isComplete = isComplete;
    }

    static PresentWorkers of(List<InstanceInfo> present) {
        return new PresentWorkers(
                present.stream()
                        .flatMap(one -> one.services().stream().map(service -> new Offer(one.endpoint(), service)))
                        .toList(),
                true);
    }

    /** Returns the names of the services whose jobs are taken, sorted. */
    List<String> services() {
        return offers.stream()
                .map(Offer::service)
                .filter(ServiceInfo::takesJobs)
                .map(ServiceInfo::name)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the member of each instance that works on a service. */
    List<Endpoint> instancesOf(String service) {
        return offersOf(service, true).map(Offer::member).toList();
    }

    Map<Endpoint, Integer> slotsByMember(String service) {
        return offersOf(service, true)
                .collect(
                        Collectors.toMap(Offer::member, offer -> offer.service().capacity(), Integer::sum));
    }

    /** Returns the slots of a service; empty if they are unknown. */
    OptionalInt slotsOf(String service) {
        int slots = offersOf(service, true)
                .mapToInt(offer -> offer.service().capacity())
                .sum();
        return isComplete ? OptionalInt.of(slots) : OptionalInt.empty();
    }

    boolean takesCallsTo(String service) {
        return offersOf(service, false).findAny().isPresent();
    }

    private Stream<Offer> offersOf(String service, boolean takesJobs) {
        return offers.stream()
                .filter(offer -> offer.service().takesJobs() == takesJobs
                        && offer.service().name().equals(service));
    }
}
