package io.unibus.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.internal.http.AnswerHead;
import io.unibus.client.internal.http.ClusterHttp;
import io.unibus.client.internal.http.NodeAnswer;
import io.unibus.client.internal.http.NodeHttp;
import io.unibus.client.internal.http.NodeRequest;
import io.unibus.client.internal.state.LearnedNodes;
import io.unibus.client.internal.state.MemoryFolder;
import io.unibus.protocol.Generation;
import io.unibus.protocol.Headers;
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
        hosts.put(1, RESTORED);
        ClusterHttp running = start(1, 2);
        running.noteListed(running.fetch("/nodes", "application/json"), urls(1));

        hosts.putAll(Map.of(1, EARLIER_RELEASE, 2, EARLIER_RELEASE));
        start(2, 1).post("/rooms");

        assertThat(written).containsExactly(1);
    }

    @Test
    void clientOfAnOldHostFindsTheRestoredNodeThatItDoesNotList() {
        hosts.putAll(Map.of(2, ORIGINAL, 3, ORIGINAL));
        ClusterHttp running = start(2, 3, 1);
        running.get("/nodes");
        hosts.put(1, RESTORED);

        running.askUnlisted(urls(2, 3), HangLimit.DURATION);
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

    private NodeAnswer answer(NodeRequest request) throws IOException {
        String told = hosts.get(request.uri().getPort());
        if (told == null) {
            throw new ConnectException("connection refused");
        }
        boolean refuses = Arrays.stream(
                        request.headers().getOrDefault(Headers.GENERATION, "").split(",", -1))
                .flatMap(text -> Generation.parse(text).stream())
                .anyMatch(
                        seen -> Generation.parse(told).filter(seen::supersedes).isPresent());
        if (!refuses && request.method().equals("POST")) {
            written.add(request.uri().getPort());
        }
        Map<String, List<String>> headers = told.isEmpty() ? Map.of() : Map.of("unibus-generation", List.of(told));
        return new NodeAnswer(new AnswerHead(refuses ? 503 : 200, true, headers), "".getBytes(UTF_8), Optional.empty());
    }

    private static List<URI> urls(int... ports) {
        return Arrays.stream(ports)
                .mapToObj(port -> URI.create("https://127.0.0.1:" + port))
                .toList();
    }
}
