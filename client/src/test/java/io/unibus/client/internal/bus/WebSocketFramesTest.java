package io.unibus.client.internal.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WebSocketFramesTest {
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final WebSocketOutput out = new WebSocketOutput(sent);

    private byte[] read(String hex) throws IOException {
        byte[] frames = HexFormat.of().parseHex(hex.replace(" ", ""));
        return new WebSocketInput(new ByteArrayInputStream(frames), out, () -> {}).readAllBytes();
    }

    private byte[] unmasked(int keyAt, int length) {
        byte[] all = sent.toByteArray();
        byte[] payload = Arrays.copyOfRange(all, keyAt + 4, keyAt + 4 + length);
        for (int i = 0; i < length; i++) {
            payload[i] ^= all[keyAt + i % 4];
        }
        return payload;
    }

    @Test
    void payloadsOfAllFormsAreOneStreamUntilTheClosingFrame() throws IOException {
        assertThat(read("0201 61  0000  807e0001 62  8a01 78  827f0000000000000001 63  8802 03e8  8201 64"))
                .asString()
                .isEqualTo("abc");
    }

    @Test
    void pingIsNoDataAndIsAnsweredBeforeTheNextWrite() throws IOException {
        assertThat(read("8902 0102  8201 61")).asString().isEqualTo("a");

        out.write('b');

        assertThat(sent.toByteArray()).startsWith(0x8a, 0x82);
        assertThat(unmasked(2, 2)).containsExactly(1, 2);
    }

    @Test
    void longWriteHasAPingAfterEachFullFrame() throws IOException {
        out.write(new byte[3 * 32_752 + 1]);

        byte[] all = sent.toByteArray();
        assertThat(all).hasSize(3 * 32_766 + 7);
        for (int end = 32_766; end < all.length; end += 32_766) {
            assertThat(Arrays.copyOfRange(all, end - 6, end + 1))
                    .startsWith(0x89, 0x80)
                    .endsWith(0x82);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"82", "8202 61", "8281 00000000 61", "c201 61", "8301 61", "897e007e", "827f8000000000000000"})
    void malformedFrameIsRefused(String hex) {
        assertThatIOException().isThrownBy(() -> read(hex));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 8, 15, 125, 126, 32_751})
    void writeIsOneMaskedFrame(int length) throws IOException {
        byte[] data = new byte[length];
        new Random(length).nextBytes(data);
        int keyAt = length < 126 ? 2 : 4;

        out.write(data);

        assertThat(sent.toByteArray()).hasSize(keyAt + 4 + length).startsWith(0x82, 0x80 | Math.min(length, 126));
        assertThat(unmasked(keyAt, length)).isEqualTo(data);
    }
}
