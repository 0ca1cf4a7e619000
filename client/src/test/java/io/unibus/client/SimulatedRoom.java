package io.unibus.client;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.SealedFrame;
import java.util.Optional;
import java.util.Set;

/**
 * A room as the simulated node has it.
 *
 * @param history empty for ever if the policy has none
 * @param granted those whom the bus lets use the room, which follows its members with a delay
 */
public record SimulatedRoom(FakeRoom control, RoomPolicy policy, SimulatedHistory history, Set<Endpoint> granted) {
    public RoomId id() {
        return control.id;
    }

    public boolean hasHistory() {
        return policy.history().isPresent();
    }

    public boolean hasMember(Endpoint endpoint) {
        return control.member(endpoint).isPresent();
    }

    String published() {
        return BusSubjects.published(id(), control.subject, policy);
    }

    String heard() {
        return BusSubjects.heard(id(), control.subject, policy);
    }

    /** Returns the header of a frame; empty in a room without encryption. */
    public Optional<FrameHeader> header(byte[] frame) {
        try {
            return policy.encrypted() ? Optional.of(SealedFrame.parse(frame).header()) : Optional.empty();
        } catch (FrameRefusedException e) {
            throw new IllegalStateException("a client has sent something that is no frame", e);
        }
    }
}
