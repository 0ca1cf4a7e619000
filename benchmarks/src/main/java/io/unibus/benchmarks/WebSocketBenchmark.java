package io.unibus.benchmarks;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Measures messages and calls between two peers at {@code /bus}, in turns with two at the bus's own port. */
final class WebSocketBenchmark {
    private static final int BYTES = 1_024;
    private static final int IN_FLIGHT = 64;

    /** The number of turns into which the time of a load is divided, for both ways together. */
    private static final int TURNS = 10;

    private static final Duration WARM_UP = Duration.ofMillis(1_200);

    private final BenchmarkRun run;

    private interface Rate {
        double perSecond(Peers peers, Duration time) throws Exception;
    }

    /** Two peers in one encrypted room. */
    private static final class Peers implements AutoCloseable {
        private final UnibusClient sender;
        private final UnibusClient receiver;
        private final MessagePath messages;
        private final CallBenchmark.Requests calls;

        Peers(BusAdmin admin, UnaryOperator<UnibusClientBuilder> way) {
            this.sender = way.apply(admin.newClient()).connect();
            this.receiver = way.apply(admin.newClient()).connect();
            BusRoom room = sender.createRoom();
            room.invite(receiver.endpoint());
            this.messages = new MessagePath(data -> {
                var unused = room.publish(MessageType.BYTES, data);
            });
            BusRoom other = receiver.room(room.id());
            other.subscribe(message -> messages.arrived());
            this.calls = CallBenchmark.Requests.ofEcho(room, other);
        }

        @Override
        public void close() {
            sender.close();
            receiver.close();
        }
    }

    WebSocketBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        try (NodeUnderTest node = run.deployNode("node")) {
            measure(BusAdmin.of(run, node));
        }
    }

    private void measure(BusAdmin admin) throws Exception {
        try (Peers spliced = new Peers(admin, UnibusClientBuilder::onlyWebSocket);
                Peers direct = new Peers(admin, UnibusClientBuilder::onlyNatsPort)) {
            compare("messages of 1 KiB", spliced, direct, (peers, time) -> peers.messages.perSecond(BYTES, time));
            for (int inFlight : List.of(IN_FLIGHT, 1)) {
                compare(
                        "calls of 1 KiB, " + inFlight + " in flight",
                        spliced,
                        direct,
                        (peers, time) ->
                                CallBenchmark.take(peers.calls, inFlight, time).perSecond());
            }
        }
    }

    private void compare(String what, Peers spliced, Peers direct, Rate rate) throws Exception {
        var unused = List.of(rate.perSecond(spliced, WARM_UP), rate.perSecond(direct, WARM_UP));
        Duration turn = Duration.ofSeconds(run.options().seconds()).dividedBy(TURNS);
        run.eachRound(what, round -> {
            List<Double> own = new ArrayList<>();
            List<Double> baseline = new ArrayList<>();
            for (int i = 0; i < TURNS; i += 2) {
                own.add(rate.perSecond(spliced, turn));
                baseline.add(rate.perSecond(direct, turn));
            }
            run.report()
                    .compare(
                            what + ", through /bus",
                            MeasureUnit.PER_SECOND,
                            Stats.of(own).median(),
                            "the bus's port",
                            Stats.of(baseline).median());
        });
    }
}
