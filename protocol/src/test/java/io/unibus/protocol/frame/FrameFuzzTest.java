package io.unibus.protocol.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.DamagedBytes;
import io.unibus.protocol.FuzzCases;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.TestPeer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Tests damaged frames, and damaged messages in frames. {@code -Dunibus.fuzz.frames=N} for more than the usual 200,000
 * cases.
 */
final class FrameFuzzTest {
    private static final String PROPERTY = "unibus.fuzz.frames";
    private static final int USUAL = 200_000;
    private static final TestPeer ALICE = new TestPeer("alice");

    private final FrameRoom room =
            FrameRoom.create(ALICE, "fuzz").invite(ALICE, new TestPeer("bob"), MemberRole.MEMBER);

    @Test
    void damagedFrameIsRefused() throws Exception {
        List<byte[]> frames = frames();
        Map<FrameRefusal, Integer> refused = new EnumMap<>(FrameRefusal.class);
        try (EpochFrameKey key = room.key();
                FrameReceiver receiver = new FrameReceiver(
                        room.known(),
                        epoch -> Optional.of(key).filter(each -> each.epoch().equals(epoch)),
                        new ReplayGuard())) {
            FuzzCases.run(PROPERTY, USUAL, random -> {
                byte[] frame = frames.get(random.nextInt(frames.size()));
                byte[] damaged = random.nextInt(20) == 0 ? noise(random) : DamagedBytes.of(frame, random);
                if (Arrays.equals(frame, damaged)) {
                    return;
                }
                try {
                    receiver.receive(SealedFrame.parse(damaged), FrameRoom.BEGIN, 0);
                    throw new AssertionError("a damaged frame was taken");
                } catch (FrameRefusedException e) {
                    refused.merge(e.reason(), 1, Integer::sum);
                    assertThat(e.getMessage()).hasSizeLessThan(400);
                }
            });
            for (byte[] frame : frames) {
                receiver.receive(SealedFrame.parse(frame), FrameRoom.BEGIN, 0);
            }
        }
        System.out.println("refused as " + refused);
        assertThat(refused)
                .containsKeys(FrameRefusal.MALFORMED, FrameRefusal.NEWER_VERSION, FrameRefusal.DOES_NOT_OPEN);
    }

    /** The damage is after the signature, where only a member can write. */
    @Test
    void damagedMessagesAreMalformedOrCanonical() throws Exception {
        List<byte[]> messages = List.of(
                ForgedFrame.encode(FrameMessage.ofText("hello")),
                ForgedFrame.encode(
                        FrameMessage.ofText(""),
                        FrameMessage.wrap(new MessageType("a/b"), new byte[20]),
                        FrameMessage.ofText("hello")));
        AtomicInteger read = new AtomicInteger();
        int cases = FuzzCases.run(PROPERTY, USUAL, random -> {
            byte[] damaged = DamagedBytes.of(messages.get(random.nextInt(messages.size())), random);
            try {
                List<FrameMessage> decoded = MessageCodec.decode(damaged, 0);
                byte[] encoded = new byte[MessageCodec.encodedLength(decoded)];
                MessageCodec.encode(decoded, encoded, 0);
                assertThat(encoded).isEqualTo(damaged);
                read.incrementAndGet();
            } catch (FrameRefusedException e) {
                assertThat(e.reason()).isEqualTo(FrameRefusal.MALFORMED);
            }
        });
        System.out.println("of these in the form of messages: " + read);
        assertThat(read.get()).isPositive().isLessThan(cases);
    }

    private List<byte[]> frames() {
        try (FrameSealer sealer = room.sealer(ALICE)) {
            return List.of(
                    sealer.seal(List.of(FrameMessage.ofText("hello")), FrameRoom.BEGIN, room.state())
                            .array(),
                    sealer.seal(
                                    List.of(
                                            FrameMessage.ofText("one"),
                                            FrameMessage.ofText("two"),
                                            FrameMessage.wrap(MessageType.BYTES, new byte[300])),
                                    FrameRoom.BEGIN,
                                    room.state())
                            .array(),
                    sealer.seal(List.of(FrameMessage.ofText("")), FrameRoom.BEGIN, room.state(1))
                            .array());
        }
    }

    private static byte[] noise(Random random) {
        byte[] bytes = new byte[random.nextInt(400)];
        random.nextBytes(bytes);
        if (bytes.length > 1 && random.nextBoolean()) {
            bytes[0] = FrameHeader.VERSION;
            bytes[1] = FrameKind.MESSAGES.code();
        }
        return bytes;
    }
}
