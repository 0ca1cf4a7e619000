package io.unibus.client.internal.queue.worker;

import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.relay.SlotShare;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/** The wish of one service for slots in the next batch, and the slots that it has got. Not thread-safe. */
final class SlotBid {
    private record Grant(SlotShare share, int slots) {}

    private final ServiceOffer offer;
    private final List<SlotShare> shares;
    private final QueueRecord.Take take;
    private final int expectedJobs;
    private final Deque<Grant> grants = new ArrayDeque<>();
    private int slots;
    private long turn;

    /**
     * @param take has the terms of the service, with any slots
     * @param expectedJobs the number of jobs that it is likely to get
     * @param turn the number of its last turn
     */
    SlotBid(ServiceOffer offer, List<SlotShare> shares, QueueRecord.Take take, int expectedJobs, long turn) {
        this.offer = offer;
        this.shares = shares;
        this.take = take;
        this.expectedJobs = expectedJobs;
        this.turn = turn;
    }

    /**
     * Divides the free slots, and returns the number of the last turn. Each goes to the service with a job for it that has the fewest,
     * and of those to the one that has waited longest. The rest is spread over all, for jobs that arrive before the batch.
     */
    static long divide(List<SlotBid> bids, SlotCounts counts, long lastTurn) {
        List<SlotBid> rivals = new ArrayList<>();
        PriorityQueue<SlotBid> line =
                new PriorityQueue<>(Comparator.<SlotBid>comparingInt(bid -> counts.usedBy(bid.service()))
                        .thenComparingLong(bid -> bid.turn));
        for (SlotBid bid : bids) {
            if (bid.shares.stream().noneMatch(SlotShare::hasTotal)) {
                bid.grant(counts, 1);
            } else {
                rivals.add(bid);
                line.add(bid);
            }
        }
        long turns = lastTurn;
        for (SlotBid bid = line.poll(); bid != null; bid = line.poll()) {
            if (bid.slots < bid.expectedJobs && bid.grant(counts, Integer.MAX_VALUE)) {
                bid.turn = ++turns;
                line.add(bid);
            }
        }
        for (int i = 0; i < rivals.size(); i++) {
            rivals.get(i).grant(counts, rivals.size() - i);
        }
        return turns;
    }

    /** Takes one of so many parts of the emptiest share, and at least one slot. Returns false if all shares are full. */
    private boolean grant(SlotCounts counts, int parts) {
        SlotShare emptiest = shares.stream()
                .max(Comparator.comparingInt(share -> counts.freeOf(offer, share)))
                .orElseThrow();
        int free = counts.freeOf(offer, emptiest);
        if (free > 0) {
            int part = Math.max(1, free / parts);
            grants.add(new Grant(emptiest, part));
            counts.promise(service(), emptiest, part);
            slots += part;
        }
        return free > 0;
    }

    String service() {
        return offer.name();
    }

    long turn() {
        return turn;
    }

    /** Returns the take for its slots; empty if it has got none. */
    Optional<QueueRecord.Take> take() {
        return slots == 0 ? Optional.empty() : Optional.of(take.withSlots(slots));
    }

    /** Counts its slots as promised. */
    void addTo(SlotCounts counts) {
        grants.forEach(grant -> counts.promise(service(), grant.share(), grant.slots()));
    }

    /** Returns the share for the next job that its take has brought. */
    Optional<SlotShare> nextShare() {
        Grant first = grants.poll();
        if (first != null && first.slots() > 1) {
            grants.addFirst(new Grant(first.share(), first.slots() - 1));
        }
        return Optional.ofNullable(first).map(Grant::share);
    }
}
