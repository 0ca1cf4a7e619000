package io.unibus.protocol.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.protocol.DamagedBytes;
import io.unibus.protocol.FuzzCases;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.TestPeer;
import io.unibus.protocol.message.Announcement;
import io.unibus.protocol.message.AnnouncementCodec;
import io.unibus.protocol.message.CallMessage;
import io.unibus.protocol.message.CallMessageCodec;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests damaged direct frames, and damaged messages of calls and presence, which only a member can send.
 * {@code -Dunibus.fuzz.calls=N} for more than the usual 30,000 cases.
 */
final class CallFuzzTest {
    private static final String PROPERTY = "unibus.fuzz.calls";
    private static final int USUAL = 30_000;

    private final InstanceKey alice = instance("alice");
    private final InstanceKey bob = instance("bob");
    private final List<byte[]> contents = Stream.of(CallSamples.REQUEST, CallSamples.ANSWER, CallSamples.REPAIR)
            .map(CallSamples::encode)
            .toList();

    private static InstanceKey instance(String name) {
        return new InstanceKey(new RoomId("fuzz"), new TestPeer(name).endpoint, TestPeer.bytes(name));
    }

    @Test
    void damagedDirectFrameIsRefusedAndChangesNothing() throws FrameRefusedException {
        Set<FrameRefusal> refused = EnumSet.noneOf(FrameRefusal.class);
        try (DirectCipher sender = alice.agreeWith(bob.address(), new CountingRandom());
                DirectCipher receiver = bob.agreeWith(alice.address(), new SecureRandom())) {
            byte[] content = contents.get(0);
            byte[] frame = sender.seal(content, content.length, FrameRoom.BEGIN, new FrameHead(1, 2, 3))
                    .orElseThrow();

            FuzzCases.run(PROPERTY, USUAL, random -> {
                byte[] damaged = DamagedBytes.of(frame, random);
                if (!Arrays.equals(frame, damaged)) {
                    assertThatExceptionOfType(FrameRefusedException.class)
                            .isThrownBy(() -> receiver.open(DirectHeader.parse(damaged), damaged, FrameRoom.BEGIN))
                            .satisfies(e -> refused.add(e.reason()));
                }
            });

            assertThat(receiver.open(DirectHeader.parse(frame), frame, FrameRoom.BEGIN))
                    .isEqualTo(content);
        }
        assertThat(refused)
                .contains(
                        FrameRefusal.MALFORMED,
                        FrameRefusal.NEWER_VERSION,
                        FrameRefusal.TOO_OLD,
                        FrameRefusal.DOES_NOT_OPEN);
    }

    @Test
    void damagedCallMessagesAreMalformedOrCanBeSentOn() {
        AtomicInteger malformed = new AtomicInteger();
        int cases = FuzzCases.run(PROPERTY, USUAL, random -> {
            List<CallMessage> decoded;
            try {
                decoded =
                        CallMessageCodec.decode(DamagedBytes.of(contents.get(random.nextInt(contents.size())), random));
            } catch (MalformedException e) {
                malformed.incrementAndGet();
                return;
            }
            assertThat(CallMessageCodec.decode(CallSamples.encode(decoded))).isEqualTo(decoded);
        });

        assertThat(malformed.get()).isPositive().isLessThan(cases);
    }

    @Test
    void damagedAnnouncementIsMalformedOrCanBeSentOn() {
        List<FrameMessage> messages = CallSamples.announcements(
                        alice.address(), bob.address().id())
                .stream()
                .map(AnnouncementCodec::encode)
                .toList();
        AtomicInteger malformed = new AtomicInteger();
        int cases = FuzzCases.run(PROPERTY, USUAL, random -> {
            FrameMessage message = messages.get(random.nextInt(messages.size()));
            Announcement decoded;
            try {
                decoded = AnnouncementCodec.decode(
                                FrameMessage.wrap(message.type(), DamagedBytes.of(message.bytes(), random)))
                        .orElseThrow();
            } catch (MalformedException e) {
                malformed.incrementAndGet();
                return;
            }
            FrameMessage encoded = AnnouncementCodec.encode(decoded);
            assertThat(AnnouncementCodec.decode(encoded).map(AnnouncementCodec::encode))
                    .contains(encoded);
        });

        assertThat(malformed.get()).isPositive().isLessThan(cases);
    }
}
