package io.unibus.client;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.ReplayMarks;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Encodes frames as their epoch and the texts, and counts those that it decodes. */
final class FakeCodec implements RoomCodec {
    Epoch epoch = Epoch.FIRST;
    int decoded;
    boolean detectsDuplicates = true;
    /** The number of frames that cannot be sealed from now on. */
    int failures;

    static byte[] frame(Epoch epoch, String texts) {
        return (epoch + ":" + texts).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean batchesMessages() {
        return true;
    }

    @Override
    public boolean detectsDuplicates() {
        return detectsDuplicates;
    }

    @Override
    public byte[] encode(List<FrameMessage> messages) {
        if (failures > 0) {
            failures--;
            throw new SealingException("no key");
        }
        return frame(epoch, messages.stream().map(FrameMessage::text).collect(Collectors.joining(",")));
    }

    @Override
    public List<RoomMessage> decode(byte[] frame, FramePlace place) {
        decoded++;
        return List.of();
    }

    @Override
    public PastDecoder past(Optional<ReplayMarks> before) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<ReplayMarks> marks() {
        return Optional.empty();
    }

    @Override
    public Epoch epoch() {
        return epoch;
    }

    @Override
    public HeadSightings sightings() {
        return new HeadSightings();
    }

    @Override
    public long fetchLatest() {
        return 0;
    }

    @Override
    public void advanceTo(long link) {}

    @Override
    public void close() {}
}
