package io.unibus.benchmarks;

import io.nats.client.Connection;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Measures changes of rooms over HTTP: one after the other, each in turn with one write of what is underneath, and then
 * as many creations of rooms as some connections can make.
 */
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
        try (NodeUnderTest node = run.startNode("sqlite");
                RawSqlite sqlite = new RawSqlite(run.scratch().path().resolve("raw.db"))) {
            measure("SQLite", node.url(), keys -> new RoomChanges.Baseline("bare transaction", sqlite::write), 1);
        }
    }

    private void measureCluster() throws Exception {
        try (ClusterUnderTest cluster =
                ClusterUnderTest.start(run.root(), run.scratch().child("cluster"))) {
            List<Connection> connections = new ArrayList<>();
            try {
                for (int node = 1; node <= NODES; node++) {
                    connections.add(cluster.connectToBuckets(node));
                }
                RawPut put = RawPut.create(connections.get(0));
                measureFloor(connections, put);
                measure("three nodes", cluster.url(), put::baseline, NODES);
                measureSettling(connections.get(0), cluster.url());
            } finally {
                for (Connection connection : connections) {
                    UninterruptedStep.run(connection::close);
                }
            }
        }
    }

    private void measureFloor(List<Connection> connections, RawPut put) throws Exception {
        String name = "three nodes, floor";
        run.say(name);
        try (WriteFloor floor = WriteFloor.start(connections);
                HttpCaller caller = new HttpCaller(floor.url(), CALLER)) {
            load.warmUp(
                    new HttpLoad.Request("POST", floor.url().resolve("/2"), CALLER, CREATION),
                    run.options().warmUp());
            new RoomChanges(run, name, caller, put::baseline).measureFloor();
        }
    }

    private void measure(String name, URI node, IntFunction<RoomChanges.Baseline> baselines, int members)
            throws Exception {
        run.say(name + ": warm-up");
        var unused = load.perSecond(
                creation(node),
                WARM_UP_CONNECTIONS,
                members * run.options().warmUp()); // the nodes share the processors while Java compiles
        run.say(name + ": changes one after the other");
        try (HttpCaller caller = new HttpCaller(node, CALLER)) {
            new RoomChanges(run, name, caller, baselines).measure();
        }
        Optional<RawEtcd> etcd = RawEtcd.start(members, run.scratch().child("etcd-" + members));
        try {
            run.eachRound(name + ", creations at once", round -> {
                for (int connections : run.options().connections()) {
                    measureCreations(name, node, baselines.apply(0), etcd, connections);
                }
            });
        } finally {
            etcd.ifPresent(RawEtcd::close);
        }
    }

    private void measureCreations(
            String name, URI node, RoomChanges.Baseline baseline, Optional<RawEtcd> etcd, int connections)
            throws Exception {
        int seconds = run.options().seconds();
        String what = name + ", POST /rooms, " + connections + " at once";
        double created = load.perSecond(creation(node), connections, seconds);
        double written = Load.perSecond(connections, Duration.ofSeconds(seconds), number -> baseline.write());
        run.report().compare(what, MeasureUnit.PER_SECOND, created, baseline.name(), written);
        run.report()
                .compare(
                        what,
                        MeasureUnit.PER_SECOND,
                        created,
                        "etcd, put",
                        RawEtcd.measure(
                                etcd,
                                each -> load.perSecond(
                                        each.put(), connections, run.options().etcdSeconds())));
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
