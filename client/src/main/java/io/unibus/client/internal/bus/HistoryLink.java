package io.unibus.client.internal.bus;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A further connection of a {@link LinkGroup}, which carries the histories of some rooms. Any thread may publish, flush and close;
 * only the session's task changes the rooms.
 */
final class HistoryLink {
    /** Leaves a margin to the 500,000 characters of subjects that a node grants to one connection. 3,000 rooms with usual ids fit. */
    private static final int MAX_PERMISSION_CHARACTERS = 420_000;

    private final BusLink link;

    /** The rooms that the server has denied since they were last requested or dropped. */
    private final Set<RoomId> denied;

    /** The rooms whose subscriptions were sent, and were not denied since. */
    private final Set<RoomId> subscribed;

    private final Set<RoomId> rooms;
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong flushedWrites = new AtomicLong();

    /** The rooms that it has ever adopted. The grant of a dropped room stays, and takes its space. */
    private final Set<RoomId> granted = new HashSet<>();

    private int permissionCharacters;

    private HistoryLink(BusLink link, Set<RoomId> rooms, Set<RoomId> denied, Set<RoomId> subscribed) {
        this.subscribed = subscribed;
        this.link = link;
        this.rooms = rooms;
        this.denied = denied;
    }

    /** Logs in for some rooms. It reports denials only for those that it has {@linkplain #adopt adopted}. */
    static HistoryLink connect(
            BusLink.Connector connector, BusServers server, Collection<RoomId> named, BusLink.Events events)
            throws IOException, InterruptedException {
        Set<RoomId> rooms = ConcurrentHashMap.newKeySet();
        Set<RoomId> denied = ConcurrentHashMap.newKeySet();
        Set<RoomId> subscribed = ConcurrentHashMap.newKeySet();
        BusLink link = connector.connect(server, named, new HistoryDenials(events, true, room -> {
            subscribed.remove(room);
            denied.add(room);
            return rooms.contains(room);
        }));
        return new HistoryLink(link, rooms, denied, subscribed);
    }

    BusLink link() {
        return link;
    }

    /** Returns a view of the rooms that it has adopted. */
    Set<RoomId> rooms() {
        return Collections.unmodifiableSet(rooms);
    }

    void adopt(RoomId room) {
        rooms.add(room);
        if (granted.add(room)) {
            permissionCharacters += permissionLength(room);
        }
    }

    boolean hasSpaceFor(RoomId room) {
        return granted.contains(room) || permissionCharacters + permissionLength(room) <= MAX_PERMISSION_CHARACTERS;
    }

    /** Counts as a node does: four subjects, each with quotation marks and a comma. */
    private static int permissionLength(RoomId room) {
        return BusSubjects.written(room).length()
                + BusSubjects.logged(room).length()
                + 2 * BusSubjects.requests(room).length()
                + 4 * 3;
    }

    boolean isDenied(RoomId room) {
        return denied.contains(room);
    }

    /** Returns whether a room was denied, and forgets that. */
    boolean takeDenial(RoomId room) {
        return denied.remove(room);
    }

    /** Subscribes unless it has, as when the session repeats what the first connection was denied. */
    void subscribe(RoomId room) {
        if (subscribed.add(room)) {
            link.subscribe(BusSubjects.logged(room));
            writes.incrementAndGet();
        }
    }

    void drop(RoomId room) {
        rooms.remove(room);
        subscribed.remove(room);
        denied.remove(room);
        link.unsubscribe(BusSubjects.logged(room));
    }

    boolean publish(String subject, String id, byte[] bytes) {
        boolean isQueued = link.publish(subject, id, bytes);
        writes.incrementAndGet();
        return isQueued;
    }

    /** Flushes the link, unless its server has confirmed all that was written. */
    boolean flush() {
        long written = writes.get();
        if (written > flushedWrites.get() && !link.flush()) {
            return false;
        }
        flushedWrites.accumulateAndGet(written, Math::max);
        return true;
    }
}
