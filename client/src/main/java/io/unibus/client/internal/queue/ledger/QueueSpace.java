package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.protocol.internal.queue.QueueSizes;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Counts the pinned frames and the weight of the state, and decides what still fits into one of the {@link QueueShares}. */
public final class QueueSpace {
    private record Pin(int charge, int users) {}

    QueueSizes sizes;
    private final NavigableMap<Long, Pin> pins = new TreeMap<>();
    private long pinned;
    private long weight;

    QueueSpace(QueueSizes sizes) {
        this.sizes = sizes;
    }

    static int weightOf(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Returns the weight of a signal or of a value. */
    static int weightOfEntry(String name) {
        return 192 + weightOf(name);
    }

    boolean fits(int share, int added) {
        return weight + added <= sizes.stateBytes() * share / QueueShares.WHOLE;
    }

    /** Returns whether something fits that pins a frame. One that is pinned already costs nothing. */
    boolean fits(int share, int added, long position, int charge) {
        return fits(share, added)
                && (pins.containsKey(position) || pinned + charge <= sizes.budget() * share / QueueShares.WHOLE);
    }

    /** Returns whether steps stay within a share of the limits. This is advice for workers, and no rule of the ledger. */
    public boolean staysWithin(int share, long addedWeight, long addedCharge) {
        return weight + addedWeight <= sizes.stateBytes() * share / QueueShares.WHOLE
                && pinned + addedCharge <= sizes.budget() * share / QueueShares.WHOLE;
    }

    void add(int added) {
        weight += added;
    }

    void pin(long position, int charge) {
        Pin before = pins.get(position);
        pinned += before == null ? charge : 0;
        pins.put(position, before == null ? new Pin(charge, 1) : new Pin(before.charge(), before.users() + 1));
    }

    void unpin(long position) {
        Pin before = Objects.requireNonNull(pins.get(position));
        if (before.users() == 1) {
            pinned -= before.charge();
            pins.remove(position);
        } else {
            pins.put(position, new Pin(before.charge(), before.users() - 1));
        }
    }

    /** Returns whether it counts just these positions, each with this number of users. */
    boolean pinsExactly(Map<Long, Integer> users) {
        return pins.size() == users.size()
                && pins.entrySet().stream()
                        .allMatch(pin -> pin.getValue().users() == users.getOrDefault(pin.getKey(), 0))
                && pinned == pins.values().stream().mapToLong(Pin::charge).sum();
    }

    long weight() {
        return weight;
    }

    /** Returns the charge of all pinned frames. */
    public long charge() {
        return pinned;
    }

    /** Returns the pinned positions, ascending. */
    public NavigableSet<Long> positions() {
        return Collections.unmodifiableNavigableSet(pins.navigableKeySet());
    }

    /** Returns the charge of a pinned frame, which is above its length; 0 for any other. */
    public int chargeOf(long position) {
        Pin pin = pins.get(position);
        return pin == null ? 0 : pin.charge();
    }

    /** Returns the charge of the frames that some records pin. */
    public long chargeOfAll(Stream<RecordRef> records) {
        return records.mapToLong(RecordRef::position)
                .distinct()
                .map(this::chargeOf)
                .sum();
    }

    /** Returns the used share of the space for jobs. */
    public double fullness() {
        return shareOf(pinned, weight);
    }

    /** Returns the part of the {@link #fullness} that some entries make, by the limit to which the queue is nearer. */
    public double shareOf(long someCharge, long someWeight) {
        double share = (double) pinned / sizes.budget() >= (double) weight / sizes.stateBytes()
                ? (double) someCharge / sizes.budget()
                : (double) someWeight / sizes.stateBytes();
        return share * QueueShares.WHOLE / QueueShares.FOR_JOBS;
    }
}
