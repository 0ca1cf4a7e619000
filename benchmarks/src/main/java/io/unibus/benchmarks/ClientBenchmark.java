package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * Measures the client library on one node, in turns with bare jnats and, if {@code UNIBUS_CLIENT_JAR} names one, with the
 * library of another jar.
 */
final class ClientBenchmark {
    private static final String BARE = "bare jnats";
    private static final String OTHER = "the other jar";
    private static final String OWN = "";
    private static final int STORED_ALONE = 200;

    private final BenchmarkRun run;
    private final Duration burst;

    ClientBenchmark(BenchmarkRun run) {
        this.run = run;
        this.burst = Duration.ofSeconds(run.options().seconds()).dividedBy(ClientMeasure.SMALL.turns);
    }

    void run() throws Exception {
        try (NodeUnderTest node = run.deployNode("node")) {
            measureAll(BusAdmin.of(run, node), node.bus().toString());
        }
    }

    private void measureAll(BusAdmin admin, String bus) throws Exception {
        RoomPolicy plain =
                new RoomPolicy(false).withHistory(ClientProbe.KEPT.history().orElseThrow());
        RoomId history = admin.roomsOf(admin.profile().identity())
                .create(Optional.empty(), plain)
                .roomId();
        Optional<Path> otherJar = Optional.ofNullable(System.getProperty("unibus.bench.client-jar"))
                .filter(name -> !name.isEmpty())
                .map(Path::of);
        try (ClientProbe own = new ClientProbe(admin.profile().file(), botIn("own"), burst);
                AutoCloseable other = otherJar.isPresent() ? probeOf(otherJar.get(), admin) : () -> {}) {
            Connection sender = admin.connectBare(bus);
            Connection receiver = admin.connectBare(bus);
            try {
                for (ClientMeasure measure : ClientMeasure.values()) {
                    Map<String, Callable<Double>> sides = new LinkedHashMap<>();
                    sides.put(OWN, own.apply(measure.name()));
                    otherJar.ifPresent(jar -> sides.put(OTHER, asProbe(other).apply(measure.name())));
                    bare(measure, admin.bareSubject(measure.name()), history, sender, receiver)
                            .ifPresent(turn -> sides.put(BARE, turn));
                    measure(measure, sides);
                }
            } finally {
                sender.close();
                receiver.close();
            }
        }
    }

    private Path botIn(String directory) throws Exception {
        return run.scratch().child(directory).resolve("bot");
    }

    private AutoCloseable probeOf(Path jar, BusAdmin admin) throws Exception {
        URL benchmarks = ClientProbe.class.getProtectionDomain().getCodeSource().getLocation();
        ClassLoader loader = new URLClassLoader(
                new URL[] {jar.toRealPath().toUri().toURL(), benchmarks}, ClassLoader.getPlatformClassLoader());
        return (AutoCloseable) loader.loadClass(ClientProbe.class.getName())
                .getConstructor(Path.class, Path.class, Duration.class)
                .newInstance(admin.profile().file(), botIn("other"), burst);
    }

    @SuppressWarnings("unchecked") // a ClientProbe of another class loader
    private static Function<String, Callable<Double>> asProbe(AutoCloseable probe) {
        return (Function<String, Callable<Double>>) probe;
    }

    private Optional<Callable<Double>> bare(
            ClientMeasure measure, String subject, RoomId history, Connection sender, Connection receiver)
            throws Exception {
        MessagePath path = measure == ClientMeasure.STORED
                ? path(sender, receiver, "_W." + history, "_L." + history)
                : path(sender, receiver, subject, subject);
        return switch (measure) {
            case LATENCY -> Optional.of(() -> path.aloneMicros(128, ClientProbe.ALONE));
            case SMALL -> Optional.of(() -> path.perSecond(128, burst));
            case MEDIUM -> Optional.of(() -> path.perSecond(1_024, burst));
            case LARGE -> Optional.of(() -> path.perSecond(64 << 10, burst));
            case STORED -> Optional.of(() -> 1e6 / path.aloneMicros(1_024, STORED_ALONE));
            case CALL, CALLS, READ, MANY_ROOMS, THREADS -> Optional.empty();
        };
    }

    private static MessagePath path(Connection sender, Connection receiver, String published, String heard)
            throws Exception {
        MessagePath path = new MessagePath(data -> sender.publish(published, data));
        Dispatcher dispatcher = receiver.createDispatcher(message -> path.arrived());
        dispatcher.setPendingLimits(-1, -1);
        dispatcher.subscribe(heard);
        receiver.flush(MessagePath.LIMIT);
        return path;
    }

    private void measure(ClientMeasure measure, Map<String, Callable<Double>> sides) throws Exception {
        takeTurns(measure.warmUpTurns, sides);
        run.eachRound(measure.label, round -> {
            Map<String, List<Double>> figures = takeTurns(measure.turns, sides);
            double own = Stats.of(Objects.requireNonNull(figures.remove(OWN))).median();
            if (figures.isEmpty()) {
                run.report().add(measure.label, measure.unit, own);
            }
            figures.forEach((side, theirs) -> run.report()
                    .compare(
                            measure.label,
                            measure.unit,
                            own,
                            measure == ClientMeasure.STORED && side.equals(BARE) ? BARE + ", one at a time" : side,
                            Stats.of(theirs).median()));
        });
    }

    /** Lets each side take its turns, in an order that alternates, so that none always inherits the garbage of the same other. */
    private static Map<String, List<Double>> takeTurns(int turns, Map<String, Callable<Double>> sides)
            throws Exception {
        Map<String, List<Double>> figures = new LinkedHashMap<>();
        List<Map.Entry<String, Callable<Double>>> order = new ArrayList<>(sides.entrySet());
        for (int turn = 0; turn < turns; turn++) {
            for (Map.Entry<String, Callable<Double>> side : order) {
                figures.computeIfAbsent(side.getKey(), first -> new ArrayList<>())
                        .add(side.getValue().call());
            }
            Collections.reverse(order);
        }
        return figures;
    }
}
