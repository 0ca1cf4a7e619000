package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.frame.OpenedFrame;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Splits the encoded state of a ledger into sealed frames, and joins them again. */
public final class CheckpointCodec {
    private static final MessageType TYPE = new MessageType("unibus/checkpoint");
    private static final int PART_BYTES = 256 << 10;

    /** Verifies and decrypts one frame. */
    public interface PartOpener {
        OpenedFrame open(byte[] frame) throws FrameRefusedException;
    }

    /** A state with the header of its first frame. Its last parts may be missing, which shows when it is decoded. */
    @SuppressWarnings("ArrayRecordComponent")
    public record SignedState(FrameHeader header, byte[] state) {}

    private CheckpointCodec() {}

    /** @param sealer of a new session */
    public static byte[] seal(byte[] state, FrameSealer sealer, Instant time, ChainState chain) {
        BinaryOutput sealed = new BinaryOutput();
        for (int from = 0; from < state.length; from += PART_BYTES) {
            byte[] part = Arrays.copyOfRange(state, from, Math.min(state.length, from + PART_BYTES));
            sealed.bytes(sealer.seal(List.of(FrameMessage.wrap(TYPE, part)), time, chain)
                    .array());
        }
        return sealed.toBytes();
    }

    /** @throws MalformedException unless the frames are the first ones of one session, in their order */
    public static SignedState open(byte[] sealed, PartOpener opener) throws FrameRefusedException {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(sealed));
        BinaryOutput state = new BinaryOutput();
        List<FrameHeader> parts = new ArrayList<>();
        do {
            OpenedFrame part = opener.open(in.bytes());
            parts.add(part.header());
            if (!isPart(part, parts.get(0), parts.size())) {
                throw new MalformedException("checkpoint", "a frame is not its next part");
            }
            state.raw(part.messages().get(0).bytes());
        } while (!in.isAtEnd());
        return new SignedState(parts.get(0), state.toBytes());
    }

    private static boolean isPart(OpenedFrame part, FrameHeader first, int number) {
        FrameHeader header = part.header();
        return header.sender().equals(first.sender())
                && header.session().equals(first.session())
                && header.number() == number
                && part.messages().get(0).type().equals(TYPE);
    }
}
