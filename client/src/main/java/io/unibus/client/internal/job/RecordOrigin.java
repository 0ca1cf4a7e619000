package io.unibus.client.internal.job;

import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Instant;
import java.util.Optional;

/**
 * The place and the sender of a record in the history.
 *
 * @param id the id of its message
 * @param link the number of the link that its frame names
 */
record RecordOrigin(
        String id, MessagePosition position, long link, Endpoint sender, Optional<MemberName> name, Instant sentAt) {
    static RecordOrigin of(DecodedMessage message) {
        DecodedMessage.Origin frame = message.origin();
        return new RecordOrigin(
                frame.frameId() + "-" + message.index(),
                message.position(),
                frame.link(),
                frame.sender().orElseThrow(),
                frame.senderName(),
                frame.sentAt());
    }
}
