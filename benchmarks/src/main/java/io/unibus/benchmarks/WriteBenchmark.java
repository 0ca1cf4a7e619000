package io.unibus.benchmarks;

import io.nats.client.Connection;
import java.io.IOException;
import java.net.URI;

/** Measures changes of rooms over HTTP: one after the other, and then as many creations of rooms as some connections can make. */
final class WriteBenchmark {
    private static final String CREATION = "{\"policy\":{\"encrypted\":false}}";
    private static final String CALLER = SampleRooms.endpoint(0).nkey();
    private static final int NODES = 3;
    private static final int WARM_UP_CONNECTIONS = 16;
    private static final int SETTLING_LOAD_SECONDS = 5;

    private final BenchmarkRun run;
    private final HttpLoad load;

    private WriteBenchmark(BenchmarkRun run) throws IOException {
        this.run = run;
        this.load = HttpLoad.create(run.scratch().path());
    }

    static void run(BenchmarkRun run) throws Exception {
        WriteBenchmark benchmark = new WriteBenchmark(run);
        benchmark.measureSqlite();
        benchmark.measureCluster();
    }

    private void measureSqlite() throws Exception {
        try (NodeUnderTest node = run.startNode("sqlite")) {
            measure("SQLite", node.url(), 1);
        }
    }

    private void measureCluster() throws Exception {
        try (ClusterUnderTest cluster =
                ClusterUnderTest.start(run.root(), run.scratch().child("cluster"))) {
            measure("three nodes", cluster.url(), NODES);
            Connection connection = cluster.connectToBuckets();
            try {
                measureSettling(connection, cluster.url());
            } finally {
                UninterruptedStep.run(connection::close);
            }
        }
    }

    private void measure(String name, URI node, int members) throws Exception {
        run.say(name + ": warm-up");
        load.perSecond(
                creation(node),
                WARM_UP_CONNECTIONS,
                members * run.options().warmUp()); // the nodes share the processors while Java compiles
        run.say(name + ": changes one after the other");
        try (HttpCaller caller = new HttpCaller(node, CALLER)) {
            new RoomChanges(run, name, caller).measure();
        }
        run.eachRound(name + ", creations at once", round -> {
            for (int connections : run.options().connections()) {
                double created = load.perSecond(
                        creation(node), connections, run.options().seconds());
                run.report().add(name + ", POST /rooms, " + connections + " at once", MeasureUnit.PER_SECOND, created);
            }
        });
    }

    /** Returns the request that creates a room without encryption. */
    static HttpLoad.Request creation(URI node) {
        return new HttpLoad.Request("POST", node.resolve("/rooms"), CALLER, CREATION);
    }

    /** Measures for how long the nodes still write after the last creation was answered. */
    private void measureSettling(Connection connection, URI node) throws Exception {
        try (EntryCounter entries = new EntryCounter(connection)) {
            load.warmUp(creation(node), SETTLING_LOAD_SECONDS);
            run.report()
                    .add("three nodes, writes that follow the last load", MeasureUnit.SECONDS, entries.awaitQuiet());
        }
    }
}
