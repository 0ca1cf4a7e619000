package io.unibus.client.internal.salvage;

import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.message.JobRecord;
import io.unibus.protocol.message.JobRecordCodec;
import java.time.Instant;
import java.util.Optional;

/** A record of a job with its place in the history. */
record PlacedRecord(Origin origin, JobRecord record) {
    /**
     * The place and the sender of a record.
     *
     * @param id its sender and the id of its message, which alone is not unique: a member can choose the session of another
     * @param link the number of the link that its frame names
     * @param bytes the size of its message
     */
    record Origin(
            String id,
            long position,
            int bytes,
            long link,
            Endpoint sender,
            Optional<MemberName> name,
            Instant sentAt) {}

    /** Returns empty for an ordinary message, and for a malformed record. */
    static Optional<PlacedRecord> of(DecodedMessage message) {
        try {
            return JobRecordCodec.decode(message.content()).map(record -> new PlacedRecord(originOf(message), record));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    private static Origin originOf(DecodedMessage message) {
        DecodedMessage.Origin frame = message.origin();
        Endpoint sender = frame.sender().orElseThrow();
        return new Origin(
                sender.nkey() + "-" + frame.frameId() + "-" + message.index(),
                message.position().position(),
                message.content().length(),
                frame.link(),
                sender,
                frame.senderName(),
                frame.sentAt());
    }
}
