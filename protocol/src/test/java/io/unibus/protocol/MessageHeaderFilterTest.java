package io.unibus.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageHeaderFilterTest {
    private static final String VALID = "INFO {\"a\":1}\r\nPING\r\nMSG a.b 1 5\r\nhe\r\no\r\nMSG a 1 r.s 0\r\n\r\n"
            + hmsg("NATS/1.0\r\nNats-Msg-Id: x\r\n\r\n", "HMSG in\r\npayload")
            + hmsg("NATS/1.0 204 EOB\r\nNats-Num-Pending: 0\r\n\r\n", "")
            + hmsg("NATS/1.0\r\n\r\n", "without lines")
            + "+OK\r\n-ERR 'no'\r\nPONG\r\n";

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7, 64, 100_000})
    void validInputPassesUnchangedInPiecesOfAnySize(int piece) {
        assertThat(filtered(VALID, piece)).isEqualTo(VALID);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "NATS/1.0|broken header|A: b||#NATS/1.0|A: b||",
                "NATS/1.0|: x|A: b||#NATS/1.0|A: b||",
                "HTTP/1.0|A: b||#NATS/1.0|A: b||",
                "NATS/1.0 xyz|A: b||#NATS/1.0|A: b||",
                "NATS/1.0|A: b|#NATS/1.0|A: b||",
                "NATS/1.0|A: \u00ff|B: c||#NATS/1.0|B: c||",
                "\u0000A: b|B: c||#NATS/1.0|B: c||",
                "NATS/1.0|A~B: c|D: e||#NATS/1.0|D: e||",
                "NATS/1.0 404 Nats-Stream: a|Nats-Sequence: 2||#NATS/1.0|Nats-Sequence: 2||",
                "NATS/1.0|A: b||C: d||#NATS/1.0|A: b|C: d||",
            })
    void linesOfNoValidFormAreLeftOut(String headers, String kept) {
        for (int piece : new int[] {1, 5, 1000}) {
            assertThat(filtered(hmsg(lines(headers), "data") + "PING\r\n", piece))
                    .isEqualTo(hmsg(lines(kept), "data") + "PING\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u0000\u0001\u0002", "HTTP/1.0||", "NATS/1.0|x||", "x"})
    void messageWithoutAnyValidLineHasNoHeaders(String headers) {
        assertThat(filtered(hmsg(lines(headers), "data") + "PING\r\n", 4)).isEqualTo("MSG s 1 4\r\ndata\r\nPING\r\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {128, 129, 100_000})
    void ofVeryManyLinesTheFirstAndTheLastAreKept(int count) {
        String many = "NATS/1.0|First: 1|" + "A: b|".repeat(count - 2) + "Last: 2||";
        String kept = "NATS/1.0|First: 1|" + "A: b|".repeat(126) + "Last: 2||";

        assertThat(filtered(hmsg(lines(many), "data"), 4096)).isEqualTo(hmsg(lines(kept), "data"));
    }

    @Test
    void onlyTheInsideOfAPayloadNeedsNoFilter() {
        MessageHeaderFilter filter = new MessageHeaderFilter();
        byte[] begin = "MSG a 1 5\r\nhe".getBytes(StandardCharsets.ISO_8859_1);
        assertThat(filter.skipPayload(begin.length)).isFalse();
        filter.feed(begin, 0, begin.length);
        assertThat(filter.skipPayload(1)).isFalse(); // the bytes before it come first

        filter.drain(new byte[begin.length], 0, begin.length);

        assertThat(filter.skipPayload(6)).isFalse(); // the line after the payload begins in it
        assertThat(filter.skipPayload(5)).isTrue();
        assertThat(filter.skipPayload(1)).isFalse();
    }

    @Test
    void headersAreNoPayloadHoweverTheyArrive() {
        MessageHeaderFilter filter = new MessageHeaderFilter();
        byte[] begin = "HMSG a 1 12 112\r\nNA".getBytes(StandardCharsets.ISO_8859_1);
        filter.feed(begin, 0, begin.length);

        assertThat(filter.skipPayload(1)).isFalse();
    }

    @Test
    void repairKeepsTheReplySubject() {
        assertThat(filtered("HMSG s\t1  r.1 3 \t7 \r\nbaddata\r\n", 3)).isEqualTo("MSG s\t1  r.1 4\r\ndata\r\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_000, 65_536, 1_000_000})
    void overlongLinePassesUnchanged(int piece) {
        String input = "INFO " + "x".repeat(200_000) + "\r\n" + VALID;

        assertThat(filtered(input, piece)).isEqualTo(input);
    }

    @Test
    void randomHeadersDoNotAffectLaterMessages() {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("MessageHeaderFilterTest: seed " + seed);
        Random random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            byte[] headers = new byte[1 + random.nextInt(60)];
            random.nextBytes(headers);
            String text = (random.nextBoolean() ? "NATS/1.0\r\n" : "") + latin1(headers);
            String out = filtered(hmsg(text, "data") + "PING\r\n", 1 + random.nextInt(100));
            assertThat(out).endsWith("data\r\nPING\r\n");
            assertThat(filtered(out, 1000)).isEqualTo(out);
        }
    }

    private static String hmsg(String headers, String data) {
        return "HMSG s 1 " + headers.length() + " " + (headers.length() + data.length()) + "\r\n" + headers + data
                + "\r\n";
    }

    private static String lines(String text) {
        return text.replace("|", "\r\n").replace('~', '\n');
    }

    private static String filtered(String input, int piece) {
        MessageHeaderFilter filter = new MessageHeaderFilter();
        byte[] bytes = input.getBytes(StandardCharsets.ISO_8859_1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        byte[] buffer = new byte[13];
        for (int at = 0; at < bytes.length; at += piece) {
            int length = Math.min(piece, bytes.length - at);
            if (filter.skipPayload(length)) {
                out.write(bytes, at, length);
            } else {
                filter.feed(bytes, at, length);
            }
            while (filter.hasOutput()) {
                out.write(buffer, 0, filter.drain(buffer, 0, buffer.length));
            }
        }
        return latin1(out.toByteArray());
    }

    private static String latin1(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
