package io.unibus.benchmarks;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The baseline for a replicated store over HTTP: etcd with its JSON gateway, if it is installed. */
final class RawEtcd implements AutoCloseable {
    private static final long LIMIT_NANOS = 30_000_000_000L;
    private static final long PAUSE_MILLIS = 2;
    private static final String READ_KEY = key("read");
    /** About the size of a room's record. */
    private static final String VALUE = Base64.getEncoder().encodeToString(new byte[430]);

    private final String network;
    private final List<ChildProcess> members = new ArrayList<>();
    private double millisUntilReady;
    private int putsBegun;

    private RawEtcd(Path directory) {
        this.network = ClusterUnderTest.networkOf(directory);
    }

    /** Measures something on etcd. */
    interface Measurement {
        double on(RawEtcd etcd) throws Exception;
    }

    /** Starts a number of members with empty stores, and returns when all answer; nothing if etcd is not installed. */
    static Optional<RawEtcd> start(int count, Path directory) throws IOException, InterruptedException {
        if (!BenchmarkRun.isInstalled("etcd")) {
            return Optional.empty();
        }
        RawEtcd etcd = new RawEtcd(directory);
        try {
            long begin = System.nanoTime();
            for (int member = 1; member <= count; member++) {
                etcd.members.add(etcd.launch(member, count, Files.createDirectories(directory.resolve("n" + member))));
            }
            for (int member = 1; member <= count; member++) {
                etcd.awaitHealthy(member, begin);
            }
            etcd.millisUntilReady = (System.nanoTime() - begin) / 1e6;
            return Optional.of(etcd);
        } catch (IOException | InterruptedException e) {
            etcd.close();
            throw e;
        }
    }

    /** Returns a measurement, or nothing if etcd is not installed. */
    static OptionalDouble measure(Optional<RawEtcd> etcd, Measurement measurement) throws Exception {
        return etcd.isPresent() ? OptionalDouble.of(measurement.on(etcd.get())) : OptionalDouble.empty();
    }

    private ChildProcess launch(int member, int count, Path directory) throws IOException {
        String clients = clientUrl(member).toString();
        String peers = peerUrl(member);
        String cluster = IntStream.rangeClosed(1, count)
                .mapToObj(each -> "n" + each + "=" + peerUrl(each))
                .collect(Collectors.joining(","));
        ProcessBuilder builder = new ProcessBuilder(
                        "etcd",
                        "--name=n" + member,
                        "--data-dir=" + directory.resolve("data"),
                        "--listen-client-urls=" + clients,
                        "--advertise-client-urls=" + clients,
                        "--listen-peer-urls=" + peers,
                        "--initial-advertise-peer-urls=" + peers,
                        "--initial-cluster=" + cluster)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
        return ChildProcess.start(builder);
    }

    private void awaitHealthy(int member, long begin) throws IOException, InterruptedException {
        ChildProcess process = members.get(member - 1);
        while (!isHealthy(member)) {
            if (!process.process().isAlive() || System.nanoTime() - begin > LIMIT_NANOS) {
                throw process.failure("did not become healthy");
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    private boolean isHealthy(int member) {
        try {
            HttpURLConnection request = (HttpURLConnection)
                    clientUrl(member).resolve("/health").toURL().openConnection();
            return request.getResponseCode() == 200;
        } catch (IOException e) {
            return false;
        }
    }

    private URI clientUrl(int member) {
        return URI.create("http://" + network + "." + member + ":2379");
    }

    private String peerUrl(int member) {
        return "http://" + network + "." + member + ":2380";
    }

    /** Returns the time from the start of the first process until the last one was healthy. */
    double millisUntilReady() {
        return millisUntilReady;
    }

    /** Returns a request for the value of one key, from the leader's state or, if serializable, from the member's own. */
    HttpLoad.Request read(boolean isSerializable) {
        return request("range", "{\"key\":\"" + READ_KEY + "\",\"serializable\":" + isSerializable + "}");
    }

    /** Writes the key that {@link #read} asks for. */
    void writeReadKey() throws IOException {
        URI url = clientUrl(1);
        try (HttpCaller caller = new HttpCaller(url, "")) {
            caller.post("/v3/kv/put", "{\"key\":\"" + READ_KEY + "\",\"value\":\"" + VALUE + "\"}", 200);
        }
    }

    /** Returns a request that writes a new key each time. */
    HttpLoad.Request put() {
        // Digits in groups of four are Base64.
        String prefix = Integer.toString(10_000_000 + putsBegun++);
        return request("put", "{\"key\":\"" + prefix + "NUMBER\",\"value\":\"" + VALUE + "\"}");
    }

    private HttpLoad.Request request(String operation, String body) {
        return new HttpLoad.Request("POST", clientUrl(1).resolve("/v3/kv/" + operation), "", body);
    }

    private static String key(String name) {
        return Base64.getEncoder().encodeToString(name.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() {
        members.forEach(ChildProcess::close);
    }
}
