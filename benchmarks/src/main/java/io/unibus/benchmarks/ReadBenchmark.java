package io.unibus.benchmarks;

import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;

/**
 * Measures authorized reads of a room over HTTP, in turn with a bare Undertow that answers as many bytes, and with reads
 * of one key of etcd.
 */
final class ReadBenchmark {
    private static final List<Integer> MEMBERS = List.of(3, 300);
    private static final int READERS_BESIDE_WRITER = 16;
    private static final String CALLER = SampleRooms.endpoint(0).nkey();

    private final BenchmarkRun run;
    private final HttpLoad load;
    private final HttpLoad writer;

    private ReadBenchmark(BenchmarkRun run) throws IOException {
        this.run = run;
        this.load = HttpLoad.create(run.scratch().path());
        this.writer = HttpLoad.create(run.scratch().child("writer"));
    }

    static void run(BenchmarkRun run) throws Exception {
        ReadBenchmark benchmark = new ReadBenchmark(run);
        try (NodeUnderTest node = run.startNode("sqlite")) {
            benchmark.measure("SQLite", node.url(), 1);
        }
        try (ClusterUnderTest cluster =
                ClusterUnderTest.start(run.root(), run.scratch().child("cluster"))) {
            benchmark.measure("three nodes", cluster.url(), 3);
        }
    }

    private void measure(String name, URI node, int members) throws Exception {
        Optional<RawEtcd> etcd = RawEtcd.start(members, run.scratch().child("etcd-" + members));
        try (RawHttp undertow = RawHttp.start(run.scratch().path().resolve("undertow.log"))) {
            for (int size : MEMBERS) {
                createRoom(node, size);
            }
            if (etcd.isPresent()) {
                etcd.get().writeReadKey();
            }
            measure(name, node, undertow, etcd);
        } finally {
            etcd.ifPresent(RawEtcd::close);
        }
    }

    private void measure(String name, URI node, RawHttp undertow, Optional<RawEtcd> etcd) throws Exception {
        run.say(name + ": warms up");
        for (int size : MEMBERS) {
            load.warmUp(room(node, size), run.options().seconds());
            load.warmUp(
                    HttpLoad.Request.get(undertow.url(length(node, size)), CALLER),
                    run.options().seconds());
        }
        run.eachRound(name, round -> {
            for (int connections : run.options().connections()) {
                for (int size : MEMBERS) {
                    String what = name + ", room of " + size + ", " + connections + " at once";
                    double reads = perSecond(room(node, size), connections);
                    run.report()
                            .compare(
                                    what,
                                    MeasureUnit.PER_SECOND,
                                    reads,
                                    "bare Undertow",
                                    perSecond(
                                            HttpLoad.Request.get(undertow.url(length(node, size)), CALLER),
                                            connections));
                    if (size == MEMBERS.get(0)) {
                        compare(what, reads, "etcd, linearizable", etcd, false, connections);
                        compare(what, reads, "etcd, serializable", etcd, true, connections);
                    }
                }
            }
        });
        run.eachRound(name + ", beside a writer", round -> measureBesideWriter(name, node));
    }

    /** Measures reads of the largest room while one client creates other rooms, each as soon as it has the last answer. */
    private void measureBesideWriter(String name, URI node) throws Exception {
        int size = MEMBERS.get(MEMBERS.size() - 1);
        HttpLoad.Request read = room(node, size);
        double alone = perSecond(read, READERS_BESIDE_WRITER);
        FutureTask<Double> writes = new FutureTask<>(() ->
                writer.perSecond(WriteBenchmark.creation(node), 1, run.options().seconds()));
        new Thread(writes, "writer").start();
        double beside = perSecond(read, READERS_BESIDE_WRITER);
        var unused = writes.get();
        run.report()
                .compare(
                        name + ", room of " + size + ", " + READERS_BESIDE_WRITER + " at once, beside a writer",
                        MeasureUnit.PER_SECOND,
                        beside,
                        "without the writer",
                        alone);
    }

    private void compare(
            String what, double reads, String baseline, Optional<RawEtcd> etcd, boolean isSerializable, int connections)
            throws Exception {
        run.report()
                .compare(
                        what,
                        MeasureUnit.PER_SECOND,
                        reads,
                        baseline,
                        RawEtcd.measure(etcd, each -> perSecond(each.read(isSerializable), connections)));
    }

    private double perSecond(HttpLoad.Request request, int connections) throws IOException, InterruptedException {
        return load.perSecond(request, connections, run.options().seconds());
    }

    private static HttpLoad.Request room(URI node, int size) {
        return HttpLoad.Request.get(node.resolve("/rooms/" + id(size)), CALLER);
    }

    private static long length(URI node, int size) throws IOException {
        try (HttpCaller caller = new HttpCaller(node, CALLER)) {
            return caller.length("/rooms/" + id(size));
        }
    }

    private static void createRoom(URI node, int size) throws IOException {
        try (HttpCaller caller = new HttpCaller(node, CALLER)) {
            RoomChanges.Request creation = RoomChanges.creation(id(size));
            caller.post(creation.path(), creation.body(), creation.status());
            for (int member = 1; member < size; member++) {
                RoomChanges.Request invitation =
                        RoomChanges.invitation(id(size), SampleRooms.invitation(SampleRooms.endpoint(member)));
                caller.post(invitation.path(), invitation.body(), invitation.status());
            }
        }
    }

    private static RoomId id(int size) {
        return new RoomId("room-of-" + size);
    }
}
