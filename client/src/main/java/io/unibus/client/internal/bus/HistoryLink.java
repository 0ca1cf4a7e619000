package io.unibus.client.internal.bus;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A further connection of a {@link LinkGroup}, which carries the histories of some rooms. Any thread may publish, flush and close;
 * only the session's task changes the rooms.
 */
final class HistoryLink {
    private final BusLink link;

    /** The rooms that the server has denied since they were last requested or dropped. */
    private final Set<RoomId> denied;

    private final Set<RoomId> rooms;
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong flushedWrites = new AtomicLong();

    private HistoryLink(BusLink link, Set<RoomId> rooms, Set<RoomId> denied) {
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
        BusLink link = connector.connect(server, named, new HistoryDenials(events, true, room -> {
            denied.add(room);
            return rooms.contains(room);
        }));
        return new HistoryLink(link, rooms, denied);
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
    }

    boolean isDenied(RoomId room) {
        return denied.contains(room);
    }

    /** Returns whether a room was denied, and forgets that. */
    boolean takeDenial(RoomId room) {
        return denied.remove(room);
    }

    void subscribe(RoomId room) {
        link.subscribe(BusSubjects.logged(room));
        writes.incrementAndGet();
    }

    void drop(RoomId room) {
        rooms.remove(room);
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
