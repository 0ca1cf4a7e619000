package io.unibus.benchmarks;

import io.unibus.client.Identity;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.StoredFrame;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Numbered rooms with history and without encryption, all of one owner, and what each must contain. The content of a message
 * follows from its room and its position. Not thread-safe.
 */
final class HistoryRooms {
    static final String OWNER = Identity.generate(new SecureRandom()).endpoint().nkey();

    /** The longest wait for one step. Nodes that have been killed must be back by then. */
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final int CLIENTS = 8;
    private static final long RETRY_MILLIS = 100;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final long[] lastPositions;
    private final IntUnaryOperator messageSize;

    /** @param messageSize returns the size of the messages of a room */
    HistoryRooms(int count, IntUnaryOperator messageSize) {
        this.lastPositions = new long[count];
        this.messageSize = messageSize;
    }

    private interface RoomStep {
        void run(int room) throws IOException, InterruptedException;
    }

    static String id(int room) {
        return "task" + room;
    }

    /** Returns the request that creates a room with the default limits of a history. */
    static String creation(int room) {
        return "{\"room_id\":\"" + id(room)
                + "\",\"policy\":{\"encrypted\":false,\"history\":{\"max_age\":\"168h\",\"max_bytes\":" + (64 << 20)
                + "}}}";
    }

    /** Returns the position that the next message of a room must get. */
    long takePosition(int room) {
        return ++lastPositions[room];
    }

    byte[] message(int room, long position) {
        byte[] message = new byte[messageSize.applyAsInt(room)];
        new SplittableRandom(position * lastPositions.length + room).nextBytes(message);
        return message;
    }

    /** Creates the rooms from one number to below another, several at once. */
    void create(URI node, int from, int end, IntFunction<String> creation) throws IOException, InterruptedException {
        forEach(from, end, room -> {
            HttpResponse<byte[]> answer = sendUntilDecided(request(node, "/rooms")
                    .POST(HttpRequest.BodyPublishers.ofString(creation.apply(room)))
                    .build());
            if (answer.statusCode() != 201 && !text(answer).contains("room-exists")) { // after an unknown outcome
                throw new IOException("room " + room + " was refused: " + text(answer));
            }
        });
    }

    /** Returns whether the node shows a message of a room at a position now. */
    boolean isStored(URI node, int room, long position) throws IOException, InterruptedException {
        HttpResponse<byte[]> answer =
                http.send(page(node, room, position - 1), HttpResponse.BodyHandlers.ofByteArray());
        return answer.statusCode() == 200 && answer.body().length > 0;
    }

    /** Verifies all rooms, and returns the number of their messages. */
    long verifyAll(URI node) throws IOException, InterruptedException {
        forEach(0, lastPositions.length, room -> verify(node, room));
        return Arrays.stream(lastPositions).sum();
    }

    /** Reads a history, and requires that it has each message at its position, and no other. */
    void verify(URI node, int room) throws IOException, InterruptedException {
        long last = lastPositions[room];
        long position = 0;
        do {
            HttpResponse<byte[]> answer = sendUntilDecided(page(node, room, position));
            if (answer.statusCode() != 200) {
                throw new IOException(id(room) + " cannot be read: " + text(answer));
            }
            long shown =
                    answer.headers().firstValueAsLong("Unibus-Last-Sequence").orElse(0);
            List<StoredFrame> frames =
                    HistoryPage.parse(answer.body(), position, 0, 0, 0).frames();
            if (shown != last || (frames.isEmpty() && position < last)) {
                throw new IOException(id(room) + " must end at " + last + ", but ends at " + shown + " and has "
                        + frames.size() + " messages after " + position);
            }
            for (StoredFrame frame : frames) {
                position++;
                if (frame.position() != position || !Arrays.equals(frame.bytes(), message(room, position))) {
                    throw new IOException(id(room) + " lacks its message at position " + position);
                }
            }
        } while (position < last);
    }

    private static HttpRequest page(URI node, int room, long after) {
        return request(node, "/rooms/" + id(room) + "/history?after=" + after)
                .header("Accept", "application/vnd.unibus.history")
                .build();
    }

    private static HttpRequest.Builder request(URI node, String path) {
        return HttpRequest.newBuilder(node.resolve(path))
                .header("Unibus-Endpoint", OWNER)
                .timeout(LIMIT);
    }

    private HttpResponse<byte[]> sendUntilDecided(HttpRequest request) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (true) {
            HttpResponse<byte[]> answer = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
            boolean isTransient = answer.statusCode() == 503 || answer.statusCode() == 504;
            if (!isTransient || System.nanoTime() - begin > LIMIT.toNanos()) {
                return answer;
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    private static String text(HttpResponse<byte[]> answer) {
        return new String(answer.body(), StandardCharsets.UTF_8);
    }

    private static void forEach(int from, int end, RoomStep step) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            List<Future<Integer>> steps = IntStream.range(from, end)
                    .mapToObj(room -> threads.submit(() -> {
                        step.run(room);
                        return room;
                    }))
                    .toList();
            for (Future<Integer> each : steps) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            threads.shutdownNow();
        }
    }
}
