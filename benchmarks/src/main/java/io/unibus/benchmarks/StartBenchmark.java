package io.unibus.benchmarks;

import java.nio.file.Path;

/** Measures the time from the start of a launcher until a node, or a cluster of three, is ready. */
final class StartBenchmark {
    private static final String UNDERTOW = "bare Undertow without TLS and class data";

    private StartBenchmark() {}

    static void run(BenchmarkRun run) throws Exception {
        Path sqlite = run.scratch().child("sqlite");
        Path kv = run.scratch().child("kv");
        NodeUnderTest.start(run.root(), sqlite, NodeUnderTest.asDeployed())
                .close(); // the first start of a directory unpacks nats-server
        NodeUnderTest.start(run.root(), kv, NodeUnderTest.asDeployed("--store", "kv"))
                .close();
        run.eachRound("starts", round -> {
            double undertow;
            try (RawHttp http = RawHttp.start(run.scratch().path().resolve("undertow.log"))) {
                undertow = http.millisUntilReady();
            }
            try (NodeUnderTest node = NodeUnderTest.start(run.root(), sqlite, NodeUnderTest.asDeployed())) {
                run.report().compare("SQLite", MeasureUnit.MILLIS, node.millisUntilReady(), UNDERTOW, undertow);
                node.shares()
                        .forEach((part, millis) ->
                                run.report().add("SQLite, of it " + part, MeasureUnit.MILLIS, millis));
            }
            double alone;
            try (NodeUnderTest node = NodeUnderTest.start(run.root(), kv, NodeUnderTest.asDeployed("--store", "kv"))) {
                alone = node.millisUntilReady();
            }
            run.report().compare("KV, one node", MeasureUnit.MILLIS, alone, UNDERTOW, undertow);
            run.report().add("three nodes, empty", MeasureUnit.MILLIS, cluster(run, round));
        });
    }

    private static double cluster(BenchmarkRun run, int round) throws Exception {
        try (ClusterUnderTest cluster =
                ClusterUnderTest.deploy(run.root(), run.scratch().child("cluster-" + round))) {
            return cluster.millisUntilReady();
        }
    }
}
