package io.unibus.protocol.frame;

import static io.unibus.protocol.frame.FrameAssertions.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.EndpointSigner;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.TestPeer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class FrameOpenerTest {
    private static final TestPeer ALICE = new TestPeer("alice");
    private static final TestPeer BOB = new TestPeer("bob");

    private final FrameRoom room = FrameRoom.create(ALICE, "opener").invite(ALICE, BOB, MemberRole.MEMBER);

    @Test
    void noByteOfAFrameCanBeChanged() throws FrameRefusedException {
        byte[] frame = new ForgedFrame(room, ALICE).bytes();
        for (int at = 0; at < frame.length; at++) {
            for (int bits : new int[] {1, 0x80}) {
                byte[] changed = frame.clone();
                changed[at] ^= (byte) bits;
                SealedFrame sealed;
                try {
                    sealed = SealedFrame.parse(changed);
                } catch (FrameRefusedException e) {
                    continue; // not even the form is valid
                }
                if (sealed.header().epoch().equals(room.state().epoch())) {
                    assertRefused(FrameRefusal.DOES_NOT_OPEN, () -> open(room, sealed));
                }
            }
        }
        assertThat(open(room, SealedFrame.parse(frame)).messages()).hasSize(1);
    }

    @Test
    void truncatedOrLengthenedFrameDoesNotOpen() throws FrameRefusedException {
        byte[] frame = new ForgedFrame(room, ALICE).bytes();
        for (int length : new int[] {frame.length - 1, frame.length + 1}) {
            SealedFrame sealed = SealedFrame.parse(Arrays.copyOf(frame, length));
            assertRefused(FrameRefusal.DOES_NOT_OPEN, () -> open(room, sealed));
        }
    }

    @Test
    void frameOfAnotherRoomDoesNotOpen() {
        FrameRoom other = FrameRoom.create(ALICE, "another");
        SealedFrame sealed = new ForgedFrame(other, ALICE).sealed();
        assertRefused(FrameRefusal.DOES_NOT_OPEN, () -> open(room, sealed));
    }

    /**
     * Room and subject are not sent. With the right key and everything else equal, the associated data reveals the
     * difference.
     */
    @Test
    void roomAndSubjectAreAuthenticated() {
        ForgedFrame frame = new ForgedFrame(room, ALICE);
        byte[] header = frame.header();
        byte[] data = frame.associatedData(header);
        assertThat(data)
                .startsWith(FrameTexts.associatedData(room.room(), room.state().subject()));
        FrameRoom moved = FrameRoom.create(ALICE, "opener", "team.other");
        assertThat(moved.room()).isEqualTo(room.room());
        byte[] there = FrameTexts.associatedData(moved.room(), moved.state().subject());
        FrameCipher cipher = new FrameCipher();
        byte[] bytes = frame.bytes();
        byte[] nonce = frame.sealed().header().nonce();
        assertRefused(
                FrameRefusal.DOES_NOT_OPEN, () -> cipher.open(new FrameKey("AES", frame.key()), nonce, there, bytes));
    }

    @Test
    void memberCannotSignAsAnother() {
        SealedFrame sealed = new ForgedFrame(room, ALICE).signedBy(BOB).sealed();
        assertRefused(FrameRefusal.SIGNATURE_WRONG, () -> open(room, sealed), ALICE.endpoint.nkey());
    }

    /** A member cannot put another's signature into a different frame, since each part of the header is signed. */
    @Test
    void signatureHoldsForOneFrameOnly() {
        ForgedFrame original = new ForgedFrame(room, ALICE);
        byte[] signature = ALICE.sign(original.signedText(original.header()));
        assertThat(new ForgedFrame(room, ALICE).signedBy(text -> signature).bytes())
                .isEqualTo(original.bytes());
        List<ForgedFrame> others = List.of(
                new ForgedFrame(room, ALICE).number(2),
                new ForgedFrame(room, ALICE).session("another"),
                new ForgedFrame(room, ALICE).at(FrameRoom.BEGIN.plusMillis(1)),
                new ForgedFrame(room, ALICE).naming(FrameHead.of(room.state(1).head())),
                withRandom(new ForgedFrame(room, ALICE)),
                withMessages(new ForgedFrame(room, ALICE), ForgedFrame.encode(FrameMessage.ofText("hellO"))));
        for (ForgedFrame other : others) {
            SealedFrame sealed = other.signedBy(text -> signature).sealed();
            assertRefused(FrameRefusal.SIGNATURE_WRONG, () -> open(room, sealed));
        }
    }

    @Test
    void readerTrustsOnlyItsOwnSignatureOfTheSameFrame() throws FrameRefusedException {
        byte[] unverifiable = new byte[64];
        OwnSignatures own = new OwnSignatures(ALICE.endpoint, text -> unverifiable);
        SealedFrame signed = new ForgedFrame(room, ALICE).signedBy(own).sealed();
        assertThat(openAs(own, signed).messages()).hasSize(1);

        for (ForgedFrame forged : List.of(
                new ForgedFrame(room, ALICE).number(2).signedBy(text -> unverifiable),
                new ForgedFrame(room, ALICE).signedBy(BOB),
                new ForgedFrame(room, BOB).signedBy(own))) {
            assertRefused(FrameRefusal.SIGNATURE_WRONG, () -> openAs(own, forged.sealed()));
        }
    }

    private OpenedFrame openAs(OwnSignatures own, SealedFrame frame) throws FrameRefusedException {
        return room.key()
                .opener(frame.header().sender(), frame.header().session())
                .open(frame, own);
    }

    /** A signature over the plain digest, which a malicious login could request, is not valid for a frame. */
    @Test
    void labelIsPartOfWhatIsSigned() {
        EndpointSigner bare = text -> ALICE.sign(Arrays.copyOfRange(text, text.length - 32, text.length));
        SealedFrame sealed = new ForgedFrame(room, ALICE).signedBy(bare).sealed();
        assertRefused(FrameRefusal.SIGNATURE_WRONG, () -> open(room, sealed));
    }

    /** With the neutral point as public key anybody can sign: R is the base point multiplied by s. */
    @Test
    void senderWithAKeyOfSmallOrderIsRefused() {
        byte[] neutral = new byte[32];
        neutral[0] = 1;
        byte[] signature = new byte[64];
        signature[0] = 1; // R neutral, s = 0
        ForgedFrame forged = new ForgedFrame(room, ALICE).signedBy(text -> signature);
        forged.sender = Endpoint.ofPublicKey(neutral);
        SealedFrame sealed = forged.sealed();
        assertRefused(FrameRefusal.SIGNATURE_WRONG, () -> open(room, sealed));
    }

    /**
     * The key has a component of order two. Its creator can make signatures that some verifiers accept and others do
     * not.
     */
    @Test
    void senderWithAKeyOfMixedOrderIsRefused() {
        MixedOrderSigner mixed = new MixedOrderSigner();
        ForgedFrame forged = new ForgedFrame(room, ALICE).signedBy(mixed);
        forged.sender = Endpoint.ofPublicKey(mixed.publicKey());
        do {
            forged.random++;
            forged.bytes();
        } while (!mixed.lastHolds());
        SealedFrame sealed = forged.sealed();
        assertRefused(FrameRefusal.SIGNATURE_WRONG, () -> open(room, sealed));
    }

    @Test
    void openerIsOfOneSession() {
        SealedFrame sealed = new ForgedFrame(room, ALICE).sealed();
        SealedFrame other = new ForgedFrame(room, ALICE).session("other").sealed();
        SealedFrame bobs = new ForgedFrame(room, BOB).sealed();
        FrameOpener opener = room.key().opener(ALICE.endpoint, sealed.header().session());
        assertThatThrownBy(() -> opener.open(other)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> opener.open(bobs)).isInstanceOf(IllegalArgumentException.class);
        opener.close();
        assertThatThrownBy(() -> opener.open(sealed)).isInstanceOf(IllegalStateException.class);
    }

    /** Even a member can sign anything, so messages are parsed as strictly as other input. */
    @ParameterizedTest
    @MethodSource
    void signedMessagesThatAreNoneAreMalformed(String problem, byte[] messages) {
        SealedFrame sealed =
                withMessages(new ForgedFrame(room, ALICE), messages).sealed();
        assertRefused(FrameRefusal.MALFORMED, () -> open(room, sealed), problem);
    }

    static List<Arguments> signedMessagesThatAreNoneAreMalformed() {
        byte[] one = ForgedFrame.encode(FrameMessage.ofText("hello"));
        byte[] two = ForgedFrame.encode(FrameMessage.ofText("hello"), FrameMessage.ofText("again"));
        FrameMessage empty = FrameMessage.ofText("");
        byte[] many = ForgedFrame.encode(
                Collections.nCopies(FrameBatch.MAX_MESSAGES + 1, empty).toArray(FrameMessage[]::new));
        FrameMessage half = FrameMessage.wrap(MessageType.TEXT, new byte[FrameBatch.MAX_BYTES / 2]);
        FrameMessage more = FrameMessage.wrap(MessageType.TEXT, new byte[FrameBatch.MAX_BYTES / 2 + 1]);
        return List.of(
                arguments("it has 0 messages", with(one, 0, 0, 0)),
                arguments("it has 1025 messages", many),
                arguments("2 messages have more than 262144 bytes", ForgedFrame.encode(half, more)),
                arguments("within the length of a type", with(one, 0, 0, 2)),
                arguments("has 0 bytes, not 1 to 64", with(one, 2, 0)),
                arguments("has 65 bytes, not 1 to 64", with(Arrays.copyOf(one, 100), 2, 65)),
                arguments("within the type of a message", with(one, 2, 64)),
                arguments("not visible ASCII", with(one, 3, ' ')),
                arguments("not visible ASCII", with(one, 3, 0xff)),
                arguments("within the length of a message", Arrays.copyOf(one, 2 + 1 + 10 + 3)),
                arguments("4294967295 bytes", with(one, 13, 0xff, 0xff, 0xff, 0xff)),
                arguments("921601 bytes", with(one, 13, 0, 0x0e, 0x10, 1)),
                arguments("within the content of a message", Arrays.copyOf(one, one.length - 1)),
                arguments("1 bytes follow", Arrays.copyOf(one, one.length + 1)),
                arguments("bytes follow", with(two, 0, 0, 1)));
    }

    private static Arguments arguments(String problem, byte[] messages) {
        return Arguments.of(problem, messages);
    }

    private static byte[] with(byte[] bytes, int at, int... values) {
        byte[] changed = bytes.clone();
        for (int i = 0; i < values.length; i++) {
            changed[at + i] = (byte) values[i];
        }
        return changed;
    }

    private static ForgedFrame withMessages(ForgedFrame frame, byte[] messages) {
        frame.messages = messages;
        return frame;
    }

    private static ForgedFrame withRandom(ForgedFrame frame) {
        frame.random = ByteBuffer.wrap(TestPeer.bytes("random")).getInt();
        return frame;
    }

    private static OpenedFrame open(FrameRoom room, SealedFrame sealed) throws FrameRefusedException {
        FrameHeader header = sealed.header();
        try (EpochFrameKey key = room.key();
                FrameOpener opener = key.opener(header.sender(), header.session())) {
            return opener.open(sealed);
        }
    }
}
