package io.unibus.client.room;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.SeededRandom;
import io.unibus.client.UnexpectedAnswerException;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.StoredFrame;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

final class HistoryPageTest {
    @Test
    void recordsAreRead() {
        byte[] records = ByteBuffer.allocate(200)
                .put(record(5, "id-5", new byte[] {1, 2}))
                .put(record(9, "", new byte[0]))
                .array();
        HistoryPage page =
                HistoryPage.parse(Arrays.copyOf(records, 8 + 8 + 2 + 4 + 4 + 2 + 8 + 8 + 2 + 4), 4, 10, 1, 12);

        assertThat(page.last()).isEqualTo(12);
        assertThat(page.through()).isEqualTo(10);
        assertThat(page.hasMore()).isTrue();
        assertThat(page.frames()).hasSize(2);
        StoredFrame first = page.frames().get(0);
        assertThat(first.position()).isEqualTo(5);
        assertThat(first.storedAt()).isEqualTo(Instant.ofEpochMilli(1005));
        assertThat(first.messageId()).isEqualTo("id-5");
        assertThat(first.bytes()).containsExactly(1, 2);
        assertThat(page.frames().get(1).bytes()).isEmpty();
    }

    @Test
    void nothingIsReadBeyondTheEnd() {
        HistoryPage page = HistoryPage.parse(new byte[0], Long.MAX_VALUE - 1, 7, 1, 7);

        assertThat(page.last()).isEqualTo(7);
        assertThat(page.hasMore()).isFalse();
    }

    @Test
    void thePositionsMustRise() {
        assertRefused(record(4, "", new byte[1]), 4);
        ByteBuffer twice = ByteBuffer.allocate(2 * 23);
        twice.put(record(6, "", new byte[1])).put(record(6, "", new byte[1]));
        assertRefused(twice.array(), 4);
    }

    @Test
    void aTruncatedRecordIsRefused() {
        byte[] whole = record(5, "id", new byte[3]);
        for (int length = 1; length < whole.length; length++) {
            assertRefused(Arrays.copyOf(whole, length), 0);
        }
    }

    @Test
    void lengthsAreBounded() {
        byte[] record = record(5, "id", new byte[3]);
        ByteBuffer.wrap(record).putShort(16, (short) -1);
        assertRefused(record, 0);
        byte[] other = record(5, "", new byte[3]);
        ByteBuffer.wrap(other).putInt(18, -1);
        assertRefused(other, 0);
        ByteBuffer.wrap(other).putInt(18, Integer.MAX_VALUE);
        assertRefused(other, 0);
    }

    @RepeatedTest(3)
    void anyBytesAreReadOrRefused() {
        SeededRandom random = SeededRandom.fresh();
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = new byte[random.nextInt(80)];
            random.nextBytes(bytes);
            try {
                HistoryPage.parse(bytes, 0, 0, 0, 0);
            } catch (UnexpectedAnswerException e) {
                assertThat(e).hasMessageContaining("history");
            }
        }
    }

    private static void assertRefused(byte[] records, long after) {
        assertThatExceptionOfType(UnexpectedAnswerException.class)
                .isThrownBy(() -> HistoryPage.parse(records, after, 0, 0, 0));
    }

    private static byte[] record(long position, String id, byte[] frame) {
        return ByteBuffer.allocate(8 + 8 + 2 + id.length() + 4 + frame.length)
                .putLong(position)
                .putLong(1000 + position)
                .putShort((short) id.length())
                .put(id.getBytes(StandardCharsets.US_ASCII))
                .putInt(frame.length)
                .put(frame)
                .array();
    }
}
