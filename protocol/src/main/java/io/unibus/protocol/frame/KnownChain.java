package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RightsTimeline;
import io.unibus.protocol.chain.RoomLink;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The consecutive links of a room's chain that a receiver has verified. Answers, for each of them, which epoch it
 * belongs to and who was a member after it. Takes some 60 bytes for each link, and 150 for each change of a member or its rights.
 * Thread-safe.
 */
public final class KnownChain {
    /** The link number for changes that happened at an unknown time before the first known link. */
    private static final long BEFORE_ALL = 0;

    private final RoomId room;
    /** The known links in ascending order, without a gap. */
    private final List<KnownLink> links = new ArrayList<>();

    /** The membership changes of each endpoint: by link number, whether it is a member from that link on. */
    private final Map<Endpoint, NavigableMap<Long, Boolean>> memberships = new HashMap<>();

    /** The time of the first link of each epoch, if that is known. */
    private final Map<Epoch, Instant> epochStarts = new HashMap<>();

    private final RightsTimeline rights = new RightsTimeline();

    private RoomLink first;
    private ChainState last;
    private long epochLearned;

    private record KnownLink(FrameHead head, Epoch epoch) {
        static KnownLink of(RoomLink link) {
            return new KnownLink(FrameHead.of(link.place()), link.content().epoch());
        }
    }

    /**
     * The epoch after the last known link.
     *
     * @param age the time since this receiver learned of it
     */
    record CurrentEpoch(Epoch epoch, Duration age) {}

    private KnownChain(ChainState state, long nanoTime) {
        this.epochLearned = nanoTime;
        this.room = state.room();
        this.first = state.link();
        this.last = state;
        links.add(KnownLink.of(first));
        rights.append(first);
        state.members().keySet().forEach(member -> note(member, BEFORE_ALL, true));
        if (first.number() == 1) {
            epochStarts.put(state.epoch(), first.content().time());
        }
    }

    /**
     * Begins with a verified state: that after the first link, or a stored one.
     *
     * @param nanoTime now, of {@link System#nanoTime}
     */
    public static KnownChain startingAt(ChainState state, long nanoTime) {
        return new KnownChain(state, nanoTime);
    }

    /**
     * Adds the state after the next link, which {@link io.unibus.protocol.chain.ChainRules} has accepted.
     *
     * @param nanoTime now, of {@link System#nanoTime}. If the link begins an epoch, the grace period of the previous
     *     one starts now
     * @throws IllegalArgumentException when it does not follow
     */
    public synchronized void append(ChainState next, long nanoTime) {
        RoomLink link = next.link();
        requireFollows(last.link(), link);
        for (LinkAction action : link.content().actions()) {
            note(action.endpoint(), link.number(), action instanceof LinkAction.Add);
        }
        if (noteEpoch(last.epoch(), link)) {
            epochLearned = nanoTime;
        }
        links.add(KnownLink.of(link));
        rights.append(link);
        last = next;
    }

    /**
     * Adds the link before the first known one. The hash in the known link authenticates it, so neither rules nor
     * signature are checked.
     *
     * @throws IllegalArgumentException when it is another link
     */
    public synchronized void prepend(RoomLink earlier) {
        requireFollows(earlier, first);
        for (LinkAction action : first.content().actions()) {
            boolean added = action instanceof LinkAction.Add;
            note(action.endpoint(), BEFORE_ALL, !added);
            note(action.endpoint(), first.number(), added);
        }
        noteEpoch(earlier.content().epoch(), first);
        if (earlier.number() == 1) {
            epochStarts.put(earlier.content().epoch(), earlier.content().time());
        }
        links.add(0, KnownLink.of(earlier));
        rights.prepend(earlier, first);
        first = earlier;
    }

    private static void requireFollows(RoomLink before, RoomLink after) {
        boolean follows = after.content().room().equals(before.content().room())
                && after.number() == before.number() + 1
                && after.content().previous().equals(before.hash());
        if (!follows) {
            throw new IllegalArgumentException("link " + after.number() + " of room "
                    + after.content().room() + " does not follow link " + before.number() + " of room "
                    + before.content().room());
        }
    }

    private void note(Endpoint endpoint, long number, boolean member) {
        memberships.computeIfAbsent(endpoint, first -> new TreeMap<>()).put(number, member);
    }

    /** Records a link if it begins an epoch, and returns whether it does. */
    private boolean noteEpoch(Epoch before, RoomLink link) {
        boolean begins = !link.content().epoch().equals(before);
        if (begins) {
            epochStarts.put(link.content().epoch(), link.content().time());
        }
        return begins;
    }

    public RoomId room() {
        return room;
    }

    /** Returns the number of the first known link. */
    public synchronized long firstNumber() {
        return first.number();
    }

    /** Returns the number and hash of the last known link. */
    public synchronized ChainHead head() {
        return last.head();
    }

    /** Returns the state after the last known link. */
    public synchronized ChainState state() {
        return last;
    }

    /** Returns the time of the link that began an epoch. */
    public synchronized Optional<Instant> epochStart(Epoch epoch) {
        return Optional.ofNullable(epochStarts.get(epoch));
    }

    /** Returns the epoch after the last known link, and the time since it is known. */
    synchronized CurrentEpoch currentEpoch(long nanoTime) {
        return new CurrentEpoch(last.epoch(), Duration.ofNanos(nanoTime - epochLearned));
    }

    /** Returns whether a link of that number is known. */
    synchronized boolean knows(long number) {
        return number >= first.number() && number <= last.head().number();
    }

    /** Returns a known link in the form that frames carry. */
    synchronized FrameHead place(long number) {
        return known(number).head();
    }

    /** Returns the epoch after a known link. */
    synchronized Epoch epochAt(long number) {
        return known(number).epoch();
    }

    /** Returns whether an endpoint was a member after a known link. */
    public synchronized boolean wasMember(Endpoint endpoint, long number) {
        known(number);
        NavigableMap<Long, Boolean> changes = memberships.get(endpoint);
        Map.Entry<Long, Boolean> change = changes == null ? null : changes.floorEntry(number);
        return change != null && change.getValue();
    }

    /** Returns the rights of a member after a known link. */
    public synchronized MemberRights rightsAt(Endpoint member, long number) {
        known(number);
        return rights.of(member, number);
    }

    /** Returns whether an endpoint has ceased to be a member with a known link after this one, even if it is one again. */
    public synchronized boolean wasRemovedAfter(Endpoint endpoint, long number) {
        NavigableMap<Long, Boolean> changes = memberships.get(endpoint);
        return changes != null && changes.tailMap(number, false).containsValue(false);
    }

    private KnownLink known(long number) {
        return links.get(Math.toIntExact(number - first.number()));
    }

    @Override
    public synchronized String toString() {
        return "KnownChain[" + room + ", links " + first.number() + " to "
                + last.head().number() + "]";
    }
}
