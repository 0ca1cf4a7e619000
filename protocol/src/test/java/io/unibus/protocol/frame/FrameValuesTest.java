package io.unibus.protocol.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.TestPeer;
import java.nio.ReadOnlyBufferException;
import java.security.SecureRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FrameValuesTest {
    @Test
    void refusalsAreStableWords() {
        assertThat(Stream.of(FrameRefusal.values()).map(FrameRefusal::toString))
                .containsExactly(
                        "malformed",
                        "newer-version",
                        "too-old",
                        "clock-ahead",
                        "head-unknown",
                        "head-differs",
                        "fork",
                        "head-of-other-epoch",
                        "epoch-over",
                        "key-missing",
                        "does-not-open",
                        "signature-wrong",
                        "sender-not-member",
                        "sender-removed",
                        "replayed",
                        "number-too-low",
                        "session-forgotten",
                        "not-allowed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "text plain", "text/plain\n", "tëxt", "\u007f"})
    void messageTypeIsVisibleAscii(String type) {
        assertThatThrownBy(() -> new MessageType(type))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("text/plain");
    }

    @Test
    void messageTypeHasAtMostSixtyFourCharacters() {
        assertThat(new MessageType("~".repeat(64)).value()).hasSize(64);
        assertThatThrownBy(() -> new MessageType("~".repeat(65))).isInstanceOf(MalformedException.class);
    }

    @Test
    void sessionsAreRandomAndHaveSixteenBytes() {
        FrameSession session = FrameSession.random(new SecureRandom());
        assertThat(session).isNotEqualTo(FrameSession.random(new SecureRandom()));
        assertThat(FrameSession.of(session.bytes())).isEqualTo(session).hasSameHashCodeAs(session);
        session.bytes()[0] ^= 1;
        assertThat(FrameSession.of(session.bytes())).isEqualTo(session);
        assertThat(session.toString()).hasSize(32);
        assertThatThrownBy(() -> FrameSession.of(new byte[15])).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void messagesAreEqualByTypeAndBytes() {
        FrameMessage message = new FrameMessage(MessageType.TEXT, new byte[] {9, 'h', 'i', 9}, 1, 2);
        assertThat(message).isEqualTo(FrameMessage.ofText("hi")).hasSameHashCodeAs(FrameMessage.ofText("hi"));
        assertThat(message).isNotEqualTo(FrameMessage.ofText("ho"));
        assertThat(message)
                .isNotEqualTo(FrameMessage.wrap(
                        MessageType.BYTES, FrameMessage.ofText("hi").bytes()));
        assertThat(message.length()).isEqualTo(2);
        assertThat(message.bytes()).containsExactly('h', 'i');
        assertThat(message.buffer().remaining()).isEqualTo(2);
        assertThatThrownBy(() -> message.buffer().put((byte) 0)).isInstanceOf(ReadOnlyBufferException.class);
    }

    @Test
    void batchTakesWhatAFrameTakes() {
        FrameBatch batch = new FrameBatch();
        assertThat(batch.isEmpty()).isTrue();
        FrameMessage large = FrameMessage.wrap(MessageType.BYTES, new byte[FrameMessage.MAX_BYTES]);
        assertThat(batch.offer(large)).isTrue();
        assertThat(batch.offer(FrameMessage.ofText(""))).isFalse();
        assertThat(batch.messages()).containsExactly(large);

        FrameBatch many = new FrameBatch();
        for (int i = 0; i < FrameBatch.MAX_MESSAGES; i++) {
            assertThat(many.offer(FrameMessage.ofText("m"))).isTrue();
        }
        assertThat(many.offer(FrameMessage.ofText("m"))).isFalse();
        assertThat(MessageCodec.encodedLength(many.messages())).isEqualTo(2 + 1024 * 16);

        FrameBatch full = new FrameBatch();
        FrameMessage half = FrameMessage.wrap(MessageType.TEXT, new byte[FrameBatch.MAX_BYTES / 2]);
        assertThat(full.offer(half)).isTrue();
        assertThat(full.offer(FrameMessage.wrap(MessageType.TEXT, new byte[half.length() + 1])))
                .isFalse();
        assertThat(full.offer(half)).isTrue();
        assertThat(full.isEmpty()).isFalse();
        assertThat(MessageCodec.encodedLength(full.messages())).isEqualTo(2 + 2 * 15 + FrameBatch.MAX_BYTES);
    }

    @Test
    void wipedKeyIsNotGivenOut() {
        byte[] bytes = TestPeer.bytes("key");
        FrameKey key = new FrameKey("AES", bytes);
        key.getEncoded()[0] ^= 1;
        assertThat(key.getEncoded()).isEqualTo(TestPeer.bytes("key"));
        key.destroy();
        assertThat(key.isDestroyed()).isTrue();
        assertThat(bytes).containsOnly(0);
        assertThatThrownBy(key::getEncoded).isInstanceOf(IllegalStateException.class);
    }
}
