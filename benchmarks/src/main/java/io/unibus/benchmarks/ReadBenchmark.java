package io.unibus.benchmarks;

import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.FutureTask;

/** Measures authorized reads of a room over HTTP, in turn with a bare Undertow that answers as many bytes. */
final class ReadBenchmark {
    private static final int SMALL_ROOM = 3;
    private static final int LARGE_ROOM = 300;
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
            benchmark.measure("SQLite", node.url());
        }
        try (ClusterUnderTest cluster =
                ClusterUnderTest.start(run.root(), run.scratch().child("cluster"))) {
            benchmark.measure("three nodes", cluster.url());
        }
    }

    private void measure(String name, URI node) throws Exception {
        try (RawHttp undertow = RawHttp.start(run.scratch().path().resolve("undertow.log"))) {
            createRoom(node, SMALL_ROOM);
            createRoom(node, LARGE_ROOM);
            measure(name, node, undertow);
        }
    }

    private void measure(String name, URI node, RawHttp undertow) throws Exception {
        run.say(name + ": warms up");
        HttpLoad.Request bare = HttpLoad.Request.get(undertow.url(length(node, LARGE_ROOM)), CALLER);
        for (HttpLoad.Request request : List.of(room(node, SMALL_ROOM), bare, room(node, LARGE_ROOM), bare)) {
            load.warmUp(request, run.options().seconds());
        }
        run.eachRound(name, round -> {
            for (int connections : run.options().connections()) {
                measureReads(name, node, bare, connections);
            }
        });
        run.eachRound(name + ", beside a writer", round -> measureBesideWriter(name, node));
    }

    /** Measures Undertow once, between the two rooms: their answers differ only in the length of the id. */
    private void measureReads(String name, URI node, HttpLoad.Request bare, int connections) throws Exception {
        double large = perSecond(room(node, LARGE_ROOM), connections);
        double undertow = perSecond(bare, connections);
        double small = perSecond(room(node, SMALL_ROOM), connections);
        String what = label(name, SMALL_ROOM, connections);
        run.report().compare(what, MeasureUnit.PER_SECOND, small, "bare Undertow", undertow);
        run.report()
                .compare(
                        label(name, LARGE_ROOM, connections), MeasureUnit.PER_SECOND, large, "bare Undertow", undertow);
    }

    private static String label(String name, int size, int connections) {
        return name + ", room of " + size + ", " + connections + " at once";
    }

    /** Measures reads of the largest room while one client creates other rooms, each as soon as it has the last answer. */
    private void measureBesideWriter(String name, URI node) throws Exception {
        HttpLoad.Request read = room(node, LARGE_ROOM);
        double alone = perSecond(read, READERS_BESIDE_WRITER);
        FutureTask<Double> writes = new FutureTask<>(() ->
                writer.perSecond(WriteBenchmark.creation(node), 1, run.options().seconds()));
        new Thread(writes, "writer").start();
        double beside = perSecond(read, READERS_BESIDE_WRITER);
        writes.get();
        run.report()
                .compare(
                        label(name, LARGE_ROOM, READERS_BESIDE_WRITER) + ", beside a writer",
                        MeasureUnit.PER_SECOND,
                        beside,
                        "without the writer",
                        alone);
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
