package io.unibus.node.bus;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Header blocks that a faulty client may publish, with one byte for each character. */
final class OddHeaders {
    private static final List<String> KNOWN_BLOCKS = List.of(
            "x",
            "xx",
            "xxx",
            "NATS/1.0 404 xx",
            "NATS/1.0 204 EOB\r\n\r\n",
            "NATS/1.0\r\n" + "a:\r\n".repeat(250_000) + "\r\n");
    private static final List<String> BEGINNINGS =
            List.of("", "NATS/1.0", "NATS/1.0\r\n", "NATS/1.0\r\n", "NATS/1.0 404 ", "NATS/1.0 100 ", "NATS/1.0 503");
    private static final List<String> PIECES = List.of(
            "\r\n", "\r\n", "\r\n\r\n", "\r", "\n", ":", " ", "\t", "0", "1", "-1", "all", "{}", "9".repeat(30));
    /** The headers that mean something to the server or to a reader, after {@code Nats-}. */
    private static final List<String> NAMES = List.of(
            "Sequence",
            "Time-Stamp",
            "Stream",
            "Subject",
            "Msg-Id",
            "Num-Pending",
            "Request-Info",
            "Rollup",
            "TTL",
            "Incr",
            "Schedule",
            "Batch-Id",
            "Expected-Last-Sequence",
            "Trace-Only");

    private OddHeaders() {}

    /** Returns the blocks that are known to be hard, and a number of random ones. */
    static Stream<String> blocks(Random random, int count) {
        return Stream.concat(
                KNOWN_BLOCKS.stream(), Stream.generate(() -> block(random)).limit(count));
    }

    private static String block(Random random) {
        String pieces =
                Stream.generate(() -> piece(random)).limit(random.nextInt(8)).collect(Collectors.joining());
        return any(BEGINNINGS, random) + pieces + (random.nextBoolean() ? "\r\n\r\n" : "");
    }

    private static String piece(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> "\r\nNats-" + any(NAMES, random) + ": ";
            case 1 -> String.valueOf((char) random.nextInt(256));
            default -> any(PIECES, random);
        };
    }

    private static String any(List<String> texts, Random random) {
        return texts.get(random.nextInt(texts.size()));
    }
}
