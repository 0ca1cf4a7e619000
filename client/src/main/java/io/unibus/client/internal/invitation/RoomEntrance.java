package io.unibus.client.internal.invitation;

import io.unibus.client.internal.chain.RoomRekeyer;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.chain.MemberRights;
import java.util.Optional;
import java.util.function.Consumer;

/** The changes of a room that an inviter makes. Thread-safe. */
public interface RoomEntrance extends RoomRekeyer {
    boolean isEncrypted(RoomId room);

    /**
     * Signs a link that adds a member, and seals the key to it.
     *
     * @param guard sees the verified chain before each attempt, and throws to prevent it
     */
    void addSigned(
            RoomId room, Endpoint endpoint, MemberName name, Optional<MemberRights> may, Consumer<PinnedChain> guard);

    /** Adds a member to a room without encryption. Never gives out a key, whatever the node says of the room. */
    void addPlain(RoomId room, Endpoint endpoint);
}
