package io.unibus.client.internal.queue.worker;

import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.relay.SlotShare;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The slots that are in use or promised at one moment, by service and by worker. Not thread-safe. */
final class SlotCounts {
    private record Seat(String service, Object owner) {}

    private final Map<String, Integer> byService = new HashMap<>();
    private final Map<Seat, Integer> bySeat = new HashMap<>();
    private final Map<Object, Integer> byOwner = new HashMap<>();

    /** The owners with a handler that does not wait for space in the queue. */
    private final Set<Object> moving = new HashSet<>();

    void add(QueueAttempt attempt) {
        count(attempt.job.terms().service(), attempt.share, 1);
        if (attempt.share.hasTotal() && !attempt.space.isWaiting()) {
            moving.add(attempt.share.owner());
        }
    }

    void promise(String service, SlotShare share, int slots) {
        count(service, share, slots);
        moving.add(share.owner());
    }

    private void count(String service, SlotShare share, int slots) {
        byService.merge(service, slots, Integer::sum);
        bySeat.merge(new Seat(service, share.owner()), slots, Integer::sum);
        byOwner.merge(share.owner(), slots, Integer::sum);
    }

    int usedBy(String service) {
        return byService.getOrDefault(service, 0);
    }

    int freeOf(ServiceOffer offer) {
        return offer.concurrency() - usedBy(offer.name());
    }

    /** Returns the slots that a worker has left. If all its handlers wait for space it gets one more, since only another job frees that. */
    int freeOf(SlotShare share) {
        int free = share.total() - byOwner.getOrDefault(share.owner(), 0);
        return moving.contains(share.owner()) ? free : Math.max(1, free);
    }

    /** Returns the slots that a service has left in one of its shares. */
    int freeOf(ServiceOffer offer, SlotShare share) {
        int inShare = share.slots() - bySeat.getOrDefault(new Seat(offer.name(), share.owner()), 0);
        return Math.min(inShare, Math.min(freeOf(offer), freeOf(share)));
    }
}
