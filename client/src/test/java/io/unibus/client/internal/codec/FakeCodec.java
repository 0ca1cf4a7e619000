package io.unibus.client.internal.codec;

import io.unibus.client.UnreachableException;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.ReplayMarks;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Encodes frames as their epoch and the texts, and counts those that it decodes. */
public final class FakeCodec implements RoomCodec {
    public Epoch epoch = Epoch.FIRST;
    public int decoded;
    public boolean detectsDuplicates = true;

    /** True if a frame needs an answer that no node gives. */
    public boolean isNodeAway;

    /** The number of frames that cannot be sealed from now on. */
    public int failures;

    @Override
    public boolean batchesMessages() {
        return true;
    }

    @Override
    public boolean detectsDuplicates() {
        return detectsDuplicates;
    }

    @Override
    public Epoch epoch() {
        return epoch;
    }

    @Override
    public Epoch claimedEpoch(byte[] frame) {
        return new Epoch(frame[0] - '0');
    }

    @Override
    public byte[] encode(List<FrameMessage> messages) {
        if (failures > 0) {
            failures--;
            throw new IllegalStateException("no key");
        }
        String texts = messages.stream().map(FrameMessage::text).collect(Collectors.joining(","));
        return (epoch + ":" + texts).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public List<DecodedMessage> decode(byte[] frame, FramePlace place) {
        if (isNodeAway) {
            throw new UnreachableException("no node answers");
        }
        decoded++;
        return List.of();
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
        return (frame, place) -> decode(frame.bytes(), place);
    }

    @Override
    public void close() {}
}
