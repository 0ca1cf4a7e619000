package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.unibus.client.UnibusClient;
import io.unibus.client.file.RoomFiles;
import io.unibus.protocol.internal.file.FileReservation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Puts and gets a file with the Java client, in turn with {@link RawChunks}, on one node and on three. */
final class FileBenchmark {
    private static final int MEBIBYTES = 200;
    private static final int CHUNKS = (MEBIBYTES << 20) / FileReservation.PLAIN_BYTES;

    private final BenchmarkRun run;

    FileBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        Path source = write(run.scratch().child("source").resolve("file"), MEBIBYTES);
        try (NodeUnderTest node = run.deployNode("node")) {
            BusAdmin admin = BusAdmin.of(run, node);
            measure(
                    "one node",
                    admin,
                    ControlLogin.connect(
                            node.bus().getAuthority(),
                            node.data().resolve("cluster.key"),
                            "HISTORY",
                            admin.profile().trust()),
                    source);
        }
        try (ClusterUnderTest cluster =
                ClusterUnderTest.deploy(run.root(), run.scratch().child("cluster"))) {
            BusAdmin admin = BusAdmin.of(run, cluster);
            measure(
                    "three nodes",
                    admin,
                    cluster.connectToHistories(admin.profile().trust()),
                    source);
        }
    }

    static Path write(Path file, int mebibytes) throws IOException {
        byte[] block = MessagePath.randomBytes(1 << 20);
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < mebibytes; i++) {
                out.write(block);
            }
        }
        return file;
    }

    private void measure(String where, BusAdmin admin, Connection bare, Path source) throws Exception {
        try (RawChunks raw = new RawChunks(bare);
                UnibusClient client = admin.newClient().connect()) {
            RoomFiles files = client.createRoom().files();
            run.say(where + ", warming up");
            long end =
                    System.nanoTime() + TimeUnit.SECONDS.toNanos(run.options().warmUp());
            do {
                read(files, files.put(source).id());
            } while (System.nanoTime() - end < 0);
            raw.create();
            raw.put(0, CHUNKS);
            raw.get(0, CHUNKS);
            run.eachRound(where, round -> {
                compare("MiB put, " + where, () -> files.put(source), () -> raw.put(round, CHUNKS));
                compare("MiB got, " + where, () -> read(files, "file"), () -> raw.get(round, CHUNKS));
            });
        }
    }

    private static void read(RoomFiles files, String nameOrId) throws IOException {
        try (InputStream in = files.open(nameOrId)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
    }

    private interface Transfer {
        void run() throws Exception;
    }

    private void compare(String what, Transfer file, Transfer raw) throws Exception {
        run.report().compare(what, MeasureUnit.PER_SECOND, rateOf(file), "bare JetStream", rateOf(raw));
    }

    private static double rateOf(Transfer transfer) throws Exception {
        long begin = System.nanoTime();
        transfer.run();
        return MEBIBYTES * 1e9 / (System.nanoTime() - begin);
    }
}
