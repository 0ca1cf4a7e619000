package io.unibus.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.StateDirectoryException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.http.AnswerHead;
import io.unibus.client.internal.http.ClusterHttp;
import io.unibus.client.internal.http.NodeAnswer;
import io.unibus.client.internal.http.NodeHttp;
import io.unibus.client.internal.http.NodeRequest;
import io.unibus.client.internal.state.LearnedNodes;
import io.unibus.client.internal.state.MemoryFolder;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.BusNodes;
import io.unibus.protocol.Generation;
import io.unibus.protocol.Headers;
import io.unibus.protocol.JsonWriter;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that has seen restored nodes passes over the hosts that they have replaced. */
final class OldHostsTest {
    private static final String ORIGINAL = "bus.0";
    private static final String EARLIER_RELEASE = "";
    private static final String RESTORED = importedIn(Duration.ofDays(-2));
    private static final String RESTORED_AGAIN = importedIn(Duration.ofDays(-1));

    private final MemoryFolder folder = new MemoryFolder();

    /** The generation that the node at each port tells. No other port answers. */
    private final Map<Integer, String> hosts = new ConcurrentHashMap<>();

    /** The ports of proxies and second names, which no node lists. */
    private final Set<Integer> aliases = ConcurrentHashMap.newKeySet();

    /** The ports of nodes that do not know the caller. */
    private final Set<Integer> strangers = ConcurrentHashMap.newKeySet();

    private final Map<Integer, Duration> latencies = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Integer> written = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {ORIGINAL, EARLIER_RELEASE})
    void oldHostIsNotWrittenToByARunningOrANewClient(String old) {
        hosts.put(1, RESTORED);
        ClusterHttp running = start(1, 2);
        running.get("/nodes");
        hosts.remove(1);
        hosts.put(2, old);

        requireRefusal(running);
        requireRefusal(start(1, 2));
        requireRefusal(start(2, 3));
        assertThat(written).isEmpty();

        hosts.put(1, RESTORED);
        running.post("/rooms");
        start(2, 1).post("/rooms");
        assertThat(written).containsExactly(1, 1);
    }

    @Test
    void secondRestoreSupersedesTheFirst() {
        hosts.put(1, RESTORED);
        ClusterHttp running = start(1);
        running.get("/nodes");
        hosts.put(1, RESTORED_AGAIN);
        running.get("/nodes");

        hosts.put(1, RESTORED); // as behind a proxy, which changes the host between two requests

        requireRefusal(running);
        assertThat(written).isEmpty();
    }

    @Test
    void generationFromTheFutureSupersedesNoOtherRestore() {
        hosts.put(1, importedIn(Duration.ofDays(365)));
        start(1).get("/nodes");

        hosts.put(1, ORIGINAL);
        requireRefusal(start(1));
        hosts.put(1, RESTORED);
        start(1).post("/rooms");

        assertThat(written).containsExactly(1);
    }

    @Test
    void otherInstallationsAndTrialRestoresSupersedeNothing() {
        hosts.putAll(Map.of(1, RESTORED, 2, ORIGINAL));
        start(1).get("/nodes");
        hosts.put(1, "other.0");

        start(1).post("/rooms");
        start(2).post("/rooms");

        assertThat(written).containsExactly(1, 2);
    }

    @Test
    void restoredNodesMayGoBackToAnEarlierRelease() {
        hosts.putAll(Map.of(1, RESTORED, 3, RESTORED));
        start(1, 2, 3).get("/users");

        hosts.putAll(Map.of(1, EARLIER_RELEASE, 2, EARLIER_RELEASE, 3, EARLIER_RELEASE));
        start(2, 1).post("/rooms");
        start(2, 3).post("/rooms");

        assertThat(written).containsExactly(1, 3);
    }

    @Test
    void nodeThatHasGoneBackServesAtTheOnlyUrlOfAProfile() {
        aliases.add(1);
        hosts.put(1, RESTORED);
        ClusterHttp running = start(1);
        running.get("/users");

        hosts.putAll(Map.of(1, EARLIER_RELEASE, 2, EARLIER_RELEASE));
        running.post("/rooms");
        start(1).post("/rooms");
        start(2, 1).post("/rooms");

        assertThat(written).containsExactly(1, 1, 1);
    }

    @Test
    void nodeThatHasGoneBackServesAtASecondNameThatWasOnlyInReserve() {
        aliases.addAll(List.of(1, 2));
        hosts.putAll(Map.of(1, RESTORED, 2, RESTORED));
        start(1, 2).get("/users");

        hosts.remove(1);
        hosts.put(2, EARLIER_RELEASE);
        start(1, 2).post("/rooms");

        assertThat(written).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {ORIGINAL, EARLIER_RELEASE})
    void firstWriteGoesToADistantRestoredNodeBehindTwoOldHosts(String old) {
        hosts.putAll(Map.of(1, RESTORED, 2, old, 3, old));
        latencies.put(1, Duration.ofMillis(400));

        start(2, 3, 1).request("POST", "/rooms", new byte[0]);

        assertThat(written).containsExactly(1);
    }

    @Test
    void firstReadFindsTheRestoredNodeBehindAnOldHostThatRefusesTheCaller() {
        hosts.putAll(Map.of(1, RESTORED, 2, ORIGINAL));
        strangers.add(2);
        ClusterHttp command = start(2, 1);

        assertThat(command.fetch("/users", "application/json").generation()).isEqualTo(Generation.parse(RESTORED));
    }

    @Test
    void lookCostsOneRequestInAWholeClusterAndNoneAtASingleUrl() {
        hosts.putAll(Map.of(1, ORIGINAL, 2, ORIGINAL, 3, ORIGINAL));
        start(1).post("/rooms");
        assertThat(requests).containsExactly("/rooms");

        ClusterHttp command = start(1, 2, 3);
        command.preferReady();
        requests.clear();
        command.request("GET", "/status", new byte[0]);
        command.post("/rooms");
        command.post("/rooms");

        assertThat(requests).containsExactly("/status", "/nodes", "/rooms", "/rooms");
    }

    @Test
    void silentHostDoesNotHoldUpAWrite() {
        hosts.putAll(Map.of(1, ORIGINAL, 2, RESTORED));
        latencies.put(2, Duration.ofHours(1));

        start(1, 2).post("/rooms");

        assertThat(written).containsExactly(1);
    }

    @Test
    void clientOfAnOldHostFindsTheRestoredNodeThatItDoesNotList() {
        hosts.putAll(Map.of(2, ORIGINAL, 3, ORIGINAL));
        ClusterHttp running = start(2, 3, 1);
        running.get("/nodes");
        hosts.put(1, RESTORED);

        running.askUnlisted(urls(2, 3));
        running.post("/rooms");

        assertThat(written).containsExactly(1);
    }

    @Test
    void clientWithoutItsFileUsesTheOlderData() {
        hosts.put(1, RESTORED);
        start(1).get("/nodes");
        hosts.put(1, ORIGINAL);

        folder.change("generations", before -> Optional.empty());
        start(1).post("/rooms");

        assertThat(written).containsExactly(1);
    }

    @Test
    void clientSendsNothingUntilItHasStoredARestore() {
        hosts.put(1, ORIGINAL);
        ClusterHttp running = start(1);
        running.get("/nodes");
        hosts.put(1, RESTORED);
        folder.change("generations", before -> Optional.of(new byte[] {'?'})); // so each change of it fails

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> running.get("/nodes"))
                .withMessageContaining("cannot store that the nodes were restored");
        assertThatExceptionOfType(StateDirectoryException.class).isThrownBy(() -> running.post("/rooms"));
        assertThat(written).isEmpty();

        folder.change("generations", before -> Optional.empty());
        running.post("/rooms");
        hosts.put(1, ORIGINAL);

        requireRefusal(start(1));
        assertThat(written).containsExactly(1);
    }

    private static void requireRefusal(ClusterHttp http) {
        assertThatExceptionOfType(UnreachableException.class)
                .isThrownBy(() -> http.post("/rooms"))
                .withMessageContaining("older data than");
    }

    private static String importedIn(Duration time) {
        return "bus." + Instant.now().plus(time).toEpochMilli();
    }

    private ClusterHttp start(int... ports) {
        List<URI> given = urls(ports);
        ClusterHttp http = new ClusterHttp(
                given.get(0), url -> new NodeHttp(url, Optional.empty(), HangLimit.DURATION, this::answer));
        http.addAlternatives(given);
        http.remember(new LearnedNodes(folder, given));
        return http;
    }

    private NodeAnswer answer(NodeRequest request) throws IOException, InterruptedException {
        int port = request.uri().getPort();
        String path = request.uri().getPath();
        requests.add(path);
        Thread.sleep(latencies.getOrDefault(port, Duration.ZERO).toMillis());
        String told = hosts.get(port);
        if (told == null) {
            throw new ConnectException("connection refused");
        }
        boolean refuses = Arrays.stream(
                        request.headers().getOrDefault(Headers.GENERATION, "").split(",", -1))
                .flatMap(text -> Generation.parse(text).stream())
                .anyMatch(
                        seen -> Generation.parse(told).filter(seen::supersedes).isPresent());
        if (!refuses && request.method().equals("POST")) {
            written.add(port);
        }
        Map<String, List<String>> headers = told.isEmpty() ? Map.of() : Map.of("unibus-generation", List.of(told));
        int status = strangers.contains(port) && !path.equals("/readyz") ? 403 : 200;
        return new NodeAnswer(new AnswerHead(refuses ? 503 : status, true, headers), listOf(told), Optional.empty());
    }

    /** Returns the body of each answer: the hosts with one generation, which form a cluster. */
    private byte[] listOf(String generation) {
        List<BusNode> listed = hosts.keySet().stream()
                .filter(port -> generation.equals(hosts.get(port)) && !aliases.contains(port))
                .map(port -> new BusNode("n" + port, urls(port).get(0), URI.create("nats://127.0.0.1:" + port)))
                .toList();
        return JsonWriter.object(new BusNodes(listed)::writeFields);
    }

    private static List<URI> urls(int... ports) {
        return Arrays.stream(ports)
                .mapToObj(port -> URI.create("https://127.0.0.1:" + port))
                .toList();
    }
}
