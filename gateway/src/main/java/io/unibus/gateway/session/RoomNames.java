package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainRoomId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the rooms that programs have named, since finding one takes a request. Thread-safe. */
public final class RoomNames implements ClientEvents.Watcher {
    private final Map<String, BusRoom> rooms = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private long endings;

    /** Returns a room, and joins it if necessary. It also remembers the id, which the libraries use from then on. */
    public BusRoom find(UnibusClient client, String name) {
        BusRoom known = rooms.get(name);
        if (known != null) {
            return known;
        }
        long before = endings();
        BusRoom room = client.room(name);
        synchronized (this) {
            if (endings == before) { // or else it may be the one that has ended
                rooms.put(name, room);
                if (ChainRoomId.hasForm(room.id())) { // any other id could also be the subject of another room
                    rooms.put(room.id().value(), room);
                }
            }
        }
        return room;
    }

    private synchronized long endings() {
        return endings;
    }

    public synchronized void forget(RoomId id) {
        endings++;
        rooms.values().removeIf(room -> room.id().equals(id));
    }

    @Override
    public void roomEnded(RoomId room, GatewayException reason) {
        forget(room);
    }
}
