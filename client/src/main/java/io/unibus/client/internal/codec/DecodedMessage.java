package io.unibus.client.internal.codec;

import io.unibus.client.internal.state.MessagePosition;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.FrameMessage;
import java.time.Instant;
import java.util.Optional;

/**
 * A message of a frame that was accepted.
 *
 * @param index among the messages of its frame, from 0
 */
public record DecodedMessage(FrameMessage content, Origin origin, FramePlace place, int index) {
    /**
     * The properties that all messages of a frame share.
     *
     * @param frameId the permanent and unique id of the frame
     * @param link the number of the link that the frame names; 0 in a room without encryption
     * @param sender the verified signer; empty in a room without encryption
     * @param senderName the name that the sender's inviter chose
     * @param sentAt by the sender's clock; in a room without encryption the time when it was received or stored
     */
    public record Origin(
            RoomId room,
            String frameId,
            long link,
            Optional<Endpoint> sender,
            Optional<MemberName> senderName,
            boolean isMine,
            Instant sentAt) {}

    public MessagePosition position() {
        return new MessagePosition(place.position().orElse(0), index);
    }
}
