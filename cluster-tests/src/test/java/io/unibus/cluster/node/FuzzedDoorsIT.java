package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.cluster.Await;
import io.unibus.cluster.Http;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Workers;
import java.net.URI;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends damaged requests to the HTTP API of a node, and damaged lines to its bus, as fast as it takes them.
 *
 * <p>Long variant: {@code -Dunibus.fuzz.requests=500000} (damaged HTTP requests and NATS lines).
 */
final class FuzzedDoorsIT {
    private static final int HTTP_FUZZERS = 3;
    private static final int BUS_FUZZERS = 2;
    private static final Duration LIMIT = Duration.ofMinutes(14);
    /**
     * The limit for an answer of {@code /livez}: longer than a busy machine may pause. The test prints the time that it
     * took.
     */
    private static final Duration LIVENESS_LIMIT = Duration.ofSeconds(5);

    private static final Duration CLOSING_LIMIT = Duration.ofSeconds(30);
    private static final int MORE_DESCRIPTORS = 20;
    private static final int MAX_MEBIBYTES = 600;

    /** The limit for lines of the log. Clients can cause one a minute for each kind of complaint. */
    private static final int MAX_LINES_A_MINUTE = 60;

    private static final Pattern EVENT = Pattern.compile("\\S+Z INFO  .*");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.fuzzRandom();
    private final Identity admin = Identity.generate(Randoms.secure(random));
    private final FuzzTally http = new FuzzTally();
    private final FuzzTally bus = new FuzzTally();

    @ParameterizedTest
    @ValueSource(strings = {"off", "enforce"})
    void nothingThatIsSentMakesTheNodeFail(String busAuth) {
        NodeProcess node = scenario.aNode().with("--bus-auth", busAuth).start();
        URI url = node.awaitReady().http();
        scenario.addAdmin(admin.endpoint());
        RouteSamples samples = new RouteSamples(url, admin, random);
        LivenessProbe liveness = new LivenessProbe(url);
        Footprint before = Footprint.of(node.pid());
        Footprint serverBefore = Footprint.of(node.child().pid());
        int requests = Settings.fuzzedRequests();
        boolean enforced = busAuth.equals("enforce");
        AtomicBoolean over = new AtomicBoolean();
        long begin = System.nanoTime();
        double httpSeconds;
        double busSeconds;
        try (Workers callers = new Workers();
                Workers peers = new Workers();
                Workers others = new Workers()) {
            others.begin(() -> liveness.run(over::get));
            SlowSenders slow = new SlowSenders(url, damage(samples, url, enforced));
            others.begin(() -> slow.run(over::get));
            AtomicInteger requestsLeft = new AtomicInteger(requests);
            for (int i = 0; i < HTTP_FUZZERS; i++) {
                HttpFuzzer fuzzer = new HttpFuzzer(url, damage(samples, url, enforced), fork(), http);
                callers.begin(() -> fuzzer.run(requestsLeft));
            }
            AtomicInteger linesLeft = new AtomicInteger(requests / 10);
            for (int i = 0; i < BUS_FUZZERS; i++) {
                BusFuzzer fuzzer =
                        new BusFuzzer(node.awaitReady().nats(), admin, enforced, samples.rooms(), fork(), bus);
                peers.begin(() -> fuzzer.run(linesLeft));
            }
            callers.awaitEnd(LIMIT);
            httpSeconds = secondsSince(begin);
            peers.awaitEnd(LIMIT);
            busSeconds = secondsSince(begin);
            over.set(true);
            others.awaitEnd();
        }
        System.out.printf(
                "FuzzedDoorsIT: bus-auth %s: %d damaged requests for %d routes in %.0f s, %d lines in %.0f s; slowest /livez"
                        + " %d ms%n  HTTP: %s%n  bus: %s%n",
                busAuth,
                requests,
                samples.routes(),
                httpSeconds,
                requests / 10,
                busSeconds,
                liveness.slowest().toMillis(),
                http,
                bus);
        Await.until(
                "the descriptors to be closed",
                CLOSING_LIMIT,
                () -> Footprint.of(node.pid()).files() <= before.files() + MORE_DESCRIPTORS);
        Footprint after = Footprint.of(node.pid());
        Footprint serverAfter = Footprint.of(node.child().pid());
        System.out.printf(
                "  the node: %s, then %s; nats-server: %s, then %s%n", before, after, serverBefore, serverAfter);

        assertThat(http.faults()).isEmpty();
        assertThat(bus.faults()).isEmpty();
        assertThat(node.log().lines().filter(line -> !EVENT.matcher(line).matches()))
                .as("what an operator would have to look at")
                .hasSize(enforced ? 0 : 1)
                .allMatch(line -> line.contains("insecure: with bus-auth off, every user of this host"));
        assertThat(node.log().lines().count()).isLessThan((long) (MAX_LINES_A_MINUTE * (2 + busSeconds / 60)));
        assertThat(after.mebibytes()).isLessThan(MAX_MEBIBYTES);
        assertThat(serverAfter.mebibytes()).isLessThan(MAX_MEBIBYTES);
        assertThat(serverAfter.files()).isLessThanOrEqualTo(serverBefore.files() + MORE_DESCRIPTORS);
        assertThat(liveness.slowest()).isLessThan(LIVENESS_LIMIT);
        assertThat(Http.isReady(url)).isTrue();
    }

    private static double secondsSince(long begin) {
        return (System.nanoTime() - begin) / 1e9;
    }

    private Random fork() {
        return new Random(random.nextLong());
    }

    private RequestDamage damage(RouteSamples samples, URI url, boolean enforced) {
        return new RequestDamage(samples, admin, url.getAuthority(), enforced ? 2 : 20, fork());
    }
}
