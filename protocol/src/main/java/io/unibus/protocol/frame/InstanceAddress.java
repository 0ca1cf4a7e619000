package io.unibus.protocol.frame;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;

/** The public part of an instance: its room, its endpoint and its X25519 key. Immutable. */
public final class InstanceAddress {
    /** The length of the key. */
    public static final int KEY_BYTES = 32;

    private final RoomId room;
    private final Endpoint endpoint;
    private final byte[] key;
    private final InstanceId id;

    /** @throws IllegalArgumentException when the key does not have 32 bytes */
    public InstanceAddress(RoomId room, Endpoint endpoint, byte[] key) {
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException("an instance key has " + KEY_BYTES + " bytes, not " + key.length);
        }
        this.room = room;
        this.endpoint = endpoint;
        this.key = key.clone();
        this.id = InstanceId.of(room, endpoint, key);
    }

    public RoomId room() {
        return room;
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /** Returns a copy of the public key. */
    public byte[] key() {
        return key.clone();
    }

    public InstanceId id() {
        return id;
    }

    /** Returns the subject on which the instance receives. */
    public String inbox() {
        return BusSubjects.inbox(endpoint, room, id.toString());
    }

    @Override
    public String toString() {
        return "instance " + id + " of " + endpoint;
    }
}
