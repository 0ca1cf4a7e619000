package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/**
 * Measures the history of a room on a single node: how fast messages are stored, one at a time and many at once, and
 * how fast they are read, alternately through the HTTP route and by plain direct gets of the same pages.
 */
final class HistoryBenchmark {
    private static final int SIZE = 1024;
    private static final String BINARY = "application/vnd.unibus.history";
    private static final int PAGE = 1_000;
    private static final int SINGLE = 500;
    private static final int MESSAGES = 20_000;
    /** Fewer than nats-server buffers for a stream; it drops the others. */
    private static final int IN_FLIGHT = 4_000;

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String CALLER = SampleRooms.endpoint(0).nkey();

    private final BenchmarkRun run;

    HistoryBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        try (NodeUnderTest node = run.startNode("node")) {
            measure(node);
        }
    }

    private void measure(NodeUnderTest node) throws Exception {
        Connection bus = Nats.connect(node.bus().toString());
        Connection history = ControlLogin.connect(
                node.bus().getAuthority(), node.data().resolve("cluster.key"), "HISTORY", Optional.empty());
        try {
            createRoom(node.url(), "kept");
            store(bus);
            var unused = readByRoute(node.url(), BINARY) + readByDirectGets(history); // to warm up
            run.eachRound("reads", round -> {
                double direct = readByDirectGets(history);
                compare("read as binary", readByRoute(node.url(), BINARY), direct);
                compare("read as JSON lines", readByRoute(node.url(), "application/x-ndjson"), direct);
            });
        } finally {
            history.close();
            bus.close();
        }
    }

    /** Creates an unencrypted room with a history of 1 GiB. */
    static void createRoom(URI node, String id) throws IOException, InterruptedException {
        String room = "{\"room_id\":\"" + id
                + "\",\"policy\":{\"encrypted\":false,\"history\":{\"max_age\":\"24h\",\"max_bytes\":" + (1L << 30)
                + "}}}";
        HttpResponse<String> answer = HTTP.send(
                HttpRequest.newBuilder(node.resolve("/rooms"))
                        .header("Unibus-Endpoint", CALLER)
                        .POST(HttpRequest.BodyPublishers.ofString(room))
                        .build(),
                BodyHandlers.ofString());
        if (answer.statusCode() != 201) {
            throw new IOException(answer.statusCode() + " " + answer.body());
        }
    }

    private void store(Connection bus) throws Exception {
        Subscription log = bus.subscribe("_L.kept");
        bus.flush(LIMIT);
        byte[] data = new byte[SIZE];
        new Random(1).nextBytes(data);
        for (int i = 0; i < SINGLE; i++) {
            long begin = System.nanoTime();
            bus.publish("_W.kept", data);
            requireMessage(log);
            run.report().add("stored one at a time", MeasureUnit.MICROS, (System.nanoTime() - begin) / 1e3);
        }
        long begin = System.nanoTime();
        for (int i = SINGLE; i < MESSAGES + IN_FLIGHT; i++) {
            if (i < MESSAGES) {
                bus.publish("_W.kept", data);
            }
            if (i >= SINGLE + IN_FLIGHT) {
                requireMessage(log);
            }
        }
        run.report().add("stored many at once", MeasureUnit.PER_SECOND, (MESSAGES - SINGLE) / seconds(begin));
    }

    private double readByRoute(URI node, String form) throws Exception {
        long begin = System.nanoTime();
        for (int after = 0; after < MESSAGES; after += PAGE) {
            HttpResponse<byte[]> page = HTTP.send(
                    HttpRequest.newBuilder(node.resolve("/rooms/kept/history?after=" + after))
                            .header("Unibus-Endpoint", CALLER)
                            .header("Accept", form)
                            .build(),
                    BodyHandlers.ofByteArray());
            if (page.statusCode() != 200 || page.body().length < SIZE * Math.min(PAGE, MESSAGES - after)) {
                throw new IOException(page.statusCode() + " " + new String(page.body(), StandardCharsets.UTF_8));
            }
        }
        return MESSAGES / seconds(begin);
    }

    private double readByDirectGets(Connection history) throws Exception {
        long begin = System.nanoTime();
        for (int after = 0; after < MESSAGES; after += PAGE) {
            String inbox = history.createInbox();
            Subscription answers = history.subscribe(inbox);
            String request = "{\"seq\":" + (after + 1) + ",\"batch\":" + PAGE + "}";
            history.publish("$JS.API.DIRECT.GET.ROOM_kept", inbox, request.getBytes(StandardCharsets.US_ASCII));
            int count = 0;
            while (!requireMessage(answers).isStatusMessage()) {
                count++;
            }
            if (count != Math.min(PAGE, MESSAGES - after)) {
                throw new IOException("a page of " + count);
            }
            answers.unsubscribe();
        }
        return MESSAGES / seconds(begin);
    }

    private static Message requireMessage(Subscription subscription) throws IOException, InterruptedException {
        Message message = subscription.nextMessage(LIMIT);
        if (message == null) {
            throw new IOException("nothing came");
        }
        return message;
    }

    private static double seconds(long begin) {
        return (System.nanoTime() - begin) / 1e9;
    }

    private void compare(String what, double read, double direct) {
        run.report().compare(what, MeasureUnit.PER_SECOND, read, "direct gets", direct);
    }
}
