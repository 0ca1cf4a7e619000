package io.unibus.client.internal.codec;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.frame.ReplayMarks;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Encodes the messages of a room without encryption: plain bytes, as any NATS client sends them, without a signature.
 */
public final class PlainRoomCodec implements RoomCodec {
    private final RoomId room;
    private final Predicate<String> isOwn;
    private final InstantSource clock;

    /** @param isOwn returns whether this client has sent the message with an id */
    public PlainRoomCodec(RoomId room, Predicate<String> isOwn, InstantSource clock) {
        this.room = room;
        this.isOwn = isOwn;
        this.clock = clock;
    }

    @Override
    public boolean batchesMessages() {
        return false;
    }

    @Override
    public boolean detectsDuplicates() {
        return false;
    }

    @Override
    public Epoch epoch() {
        return Epoch.FIRST;
    }

    @Override
    public Epoch claimedEpoch(byte[] frame) {
        return Epoch.FIRST;
    }

    @Override
    public byte[] encode(List<FrameMessage> messages) {
        return messages.get(0).bytes();
    }

    @Override
    public List<DecodedMessage> decode(byte[] frame, FramePlace place) {
        return message(frame, place, clock.instant());
    }

    private List<DecodedMessage> message(byte[] frame, FramePlace place, Instant time) {
        String id = place.messageId().isEmpty() && place.position().isPresent()
                ? "position-" + place.position().getAsLong()
                : place.messageId();
        boolean isMine = place.own() || isOwn.test(place.messageId());
        DecodedMessage.Origin origin =
                new DecodedMessage.Origin(room, id, 0, Optional.empty(), Optional.empty(), isMine, time);
        return List.of(new DecodedMessage(FrameMessage.heard(MessageType.BYTES, frame), origin, place, 0));
    }

    @Override
    public Optional<ReplayMarks> marks() {
        return Optional.empty();
    }

    @Override
    public HistoryDecoder followingEnd() {
        return checking();
    }

    @Override
    public HistoryDecoder reading(Optional<ReplayMarks> before) {
        return checking();
    }

    @Override
    public HistoryDecoder checking() {
        return (frame, place) -> message(frame.bytes(), place, frame.storedAt());
    }

    @Override
    public void close() {}
}
