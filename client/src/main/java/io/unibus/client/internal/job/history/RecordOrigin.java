package io.unibus.client.internal.job.history;

import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Instant;
import java.util.Optional;

/**
 * The place and the sender of a record in the history.
 *
 * @param id its sender and the id of its message, which alone is not unique: a member can choose the session of another
 * @param link the number of the link that its frame names
 */
record RecordOrigin(
        String id, MessagePosition position, long link, Endpoint sender, Optional<MemberName> name, Instant sentAt) {
    static RecordOrigin of(DecodedMessage message) {
        DecodedMessage.Origin frame = message.origin();
        Endpoint sender = frame.sender().orElseThrow();
        return new RecordOrigin(
                sender.nkey() + "-" + frame.frameId() + "-" + message.index(),
                message.position(),
                frame.link(),
                sender,
                frame.senderName(),
                frame.sentAt());
    }

    /** Returns the part of the id that all records of its frame share. */
    String frame() {
        return id.substring(0, id.lastIndexOf('-'));
    }

    /** Returns the part of the id that all records of its sender's session share. */
    String session() {
        return id.substring(0, frame().lastIndexOf('-'));
    }
}
