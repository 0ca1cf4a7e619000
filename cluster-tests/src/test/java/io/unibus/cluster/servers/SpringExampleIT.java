package io.unibus.cluster.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobHandle;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.LoopbackNetwork;
import io.unibus.cluster.PeerWorkload;
import io.unibus.cluster.PostgresServer;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds the example for Spring Boot with its own tests, and runs its jar on a secured cluster with PostgreSQL. One instance has this
 * Java, and the other the newest one with virtual threads. Each gets SIGTERM under load, and the nodes restart one by one.
 */
@Tag("alone")
@SuppressWarnings("NullAway.Init")
final class SpringExampleIT {
    private static final int FIRST_WITH_VIRTUAL_THREADS = 21;
    private static final int ORDERS_IN_A_PHASE = 30;
    private static final int EXIT_SIGTERM = 143;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Shop> shops = new ArrayList<>();

    /** The ids of the jobs, by the numbers of their orders. */
    private final Map<Integer, String> accepted = new ConcurrentHashMap<>();

    private volatile boolean isOrdering = true;

    @TempDir
    private Path sources;

    @AfterEach
    void killShops() throws InterruptedException {
        isOrdering = false;
        for (Shop shop : shops) {
            shop.process.destroyForcibly().waitFor(HangLimit.SECONDS, TimeUnit.SECONDS);
        }
    }

    @Test
    void eachOrderIsBookedOnceThroughStopsAndARollingRestart() throws Exception {
        Path newest = tools.newestJdk();
        assumeTrue(
                tools.featureOf(newest) >= FIRST_WITH_VIRTUAL_THREADS, "this test needs a JDK of version 21 or newer");
        Path example = sources.resolve("client/examples/spring");
        assertThat(InstalledLibrary.from(sources, tools).maven(example, "package"))
                .contains("Tests run: 6, Failures: 0, Errors: 0, Skipped: 0");
        PostgresServer database = PostgresServer.start(scenario);
        Cluster cluster = scenario.aCluster().withNodes(3).secured().start().awaitReady();
        cluster.awaitReplicas(3);
        Identity identity = Identity.create(scenario.directory("shop.seed"));
        cluster.addAdmin(identity.endpoint());
        cluster.awaitKnown(identity);
        try (UnibusClient owner = UnibusClient.builder(cluster.node(1).url())
                .trust(cluster.authority())
                .identity(identity)
                .stateless()
                .connect()) {
            RoomPolicy policy =
                    RoomPolicy.DEFAULT.withQueue(PeerWorkload.SHARED.history().orElseThrow());
            BusRoom queue =
                    Retries.value("a queue", () -> owner.createRoom(Optional.of(new Subject("team.jobs")), policy));
            shops.add(new Shop(example, Path.of(System.getProperty("java.home")), false, cluster, database));
            shops.add(new Shop(example, newest, true, cluster, database));

            orderDuringRestarts(cluster);

            judge(queue, database);
        }
        cluster.stop();
        for (Shop shop : shops) {
            Await.until("the health to be down", HangLimit.DURATION, () -> shop.health() == 503);
        }
    }

    private void orderDuringRestarts(Cluster cluster) throws Exception {
        CompletableFuture<Void> customer = CompletableFuture.runAsync(this::order);
        for (Shop shop : shops) {
            awaitMoreOrders();
            shop.process.destroy();
            assertThat(shop.process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(shop.process.exitValue()).isEqualTo(EXIT_SIGTERM);
            shop.start();
        }
        for (ClusterNode node : cluster.nodes()) {
            awaitMoreOrders();
            cluster.awaitSafeToStop(node);
            node.stop();
            node.restart();
        }
        awaitMoreOrders();
        isOrdering = false;
        customer.get(HangLimit.SECONDS, TimeUnit.SECONDS);
    }

    private void awaitMoreOrders() {
        int wanted = accepted.size() + ORDERS_IN_A_PHASE;
        Await.until(wanted + " orders", HangLimit.DURATION, () -> accepted.size() >= wanted);
    }

    /** Sends each order to the instances in turn, until one accepts it. */
    private void order() {
        for (int turn = 0; isOrdering; turn++) {
            int number = accepted.size();
            Optional<String> job = shops.get(turn % shops.size()).post(number);
            for (; job.isEmpty() && shops.stream().anyMatch(shop -> shop.process.isAlive()); turn++) {
                Await.pause(Duration.ofMillis(20));
                job = shops.get((turn + 1) % shops.size()).post(number);
            }
            job.ifPresent(id -> accepted.put(number, id));
            Await.pause(Duration.ofMillis(60));
        }
    }

    private void judge(BusRoom queue, PostgresServer database) throws IOException {
        accepted.forEach((number, id) -> {
            JobHandle job = queue.jobs().find(id).orElseThrow();
            assertThat(job.await(HangLimit.DURATION).text())
                    .isEqualTo("{\"orderId\":\"order-" + number + "\",\"cents\":500}");
            assertThat(job.details().errors()).as("the failed attempts").isEmpty();
        });
        int count = accepted.size();
        assertThat(database.query("select count(*), (select cents from turnover) from bookings"))
                .isEqualTo(count + "|" + 500 * count);
        List<String> mails = new ArrayList<>();
        for (Shop shop : shops) {
            List<String> own = Files.readAllLines(shop.log).stream()
                    .filter(line -> line.endsWith(" is on its way"))
                    .map(line -> line.substring(line.lastIndexOf("order ")))
                    .toList();
            assertThat(own).isNotEmpty();
            mails.addAll(own);
        }
        assertThat(mails).hasSize(count).doesNotHaveDuplicates();
        System.out.println("SpringExampleIT: " + count + " orders were booked and mailed once");
    }

    /** One instance of the example, on a loopback address of its own. */
    private final class Shop {
        private final ProcessBuilder command;
        private final URI url;
        final Path log = scenario.logs().resolve("shop-" + shops.size() + ".txt");
        volatile Process process;

        Shop(Path example, Path jdk, boolean hasVirtualThreads, Cluster cluster, PostgresServer database)
                throws IOException {
            String host = LoopbackNetwork.unused().host(1);
            url = URI.create("http://" + host + ":8080");
            command = new ProcessBuilder(
                            jdk.resolve("bin/java").toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-XX:+UseSerialGC",
                            "-jar",
                            example.resolve("target/shop.jar").toString(),
                            "--server.address=" + host,
                            "--spring.threads.virtual.enabled=" + hasVirtualThreads,
                            "--spring.datasource.url=" + database.url())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            command.environment()
                    .putAll(Map.of(
                            "UNIBUS_URL", cluster.node(1).url().toString(),
                            "UNIBUS_CA", cluster.authority().toString(),
                            "UNIBUS_IDENTITY", scenario.directory("shop.seed").toString()));
            start();
        }

        void start() throws IOException {
            process = command.start();
            Await.until("the shop to be healthy", HangLimit.DURATION, () -> health() == 200);
        }

        int health() {
            return send(HttpRequest.newBuilder(url.resolve("/actuator/health")))
                    .map(HttpResponse::statusCode)
                    .orElse(0);
        }

        Optional<String> post(int number) {
            String order = "{\"id\":\"order-" + number + "\",\"item\":\"tea\",\"count\":2}";
            return send(HttpRequest.newBuilder(url.resolve("/orders"))
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(order)))
                    .filter(response -> response.statusCode() == 202)
                    .map(HttpResponse::body);
        }

        private Optional<HttpResponse<String>> send(HttpRequest.Builder request) {
            return http.sendAsync(request.timeout(HangLimit.DURATION).build(), HttpResponse.BodyHandlers.ofString())
                    .handle((response, failure) -> Optional.ofNullable(response))
                    .join();
        }
    }
}
