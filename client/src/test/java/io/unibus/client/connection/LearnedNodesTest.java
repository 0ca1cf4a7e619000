package io.unibus.client.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.ProblemException;
import io.unibus.client.StateDirectoryException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.http.AnswerHead;
import io.unibus.client.internal.http.ClusterHttp;
import io.unibus.client.internal.http.NodeAnswer;
import io.unibus.client.internal.http.NodeHttp;
import io.unibus.client.internal.state.DocumentFolder;
import io.unibus.client.internal.state.LearnedNodes;
import io.unibus.client.internal.state.MemoryFolder;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts clients one after the other with one state. A node is known by its port, and serves unless the test says otherwise. */
final class LearnedNodesTest {
    private final DocumentFolder folder = new MemoryFolder();
    private final Map<Integer, Host> hosts = new ConcurrentHashMap<>();
    private final List<Integer> asked = new CopyOnWriteArrayList<>();

    private enum Host {
        SERVES,
        DEAD,
        UNTRUSTED,
        EMPTY,
        NO_QUORUM
    }

    @ParameterizedTest
    @EnumSource(names = {"DEAD", "UNTRUSTED", "NO_QUORUM"})
    void learnedNodeServesWhenTheGivenOneCannot(Host given) {
        start(1).learn(urls(1, 2, 3));
        hosts.put(1, given);
        hosts.put(2, Host.DEAD);

        ClusterHttp next = start(1);

        assertThat(next.post("/rooms")).isEmpty();
        assertThat(next.preferred()).hasPort(3);
    }

    @Test
    void learnedNodesAreNotAskedWhileAGivenOneAnswers() {
        start(1, 2).learn(urls(1, 2, 3));
        hosts.put(1, Host.DEAD);

        start(1, 2).get("/nodes");
        hosts.put(2, Host.EMPTY);
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> start(1, 2).get("/nodes"));

        assertThat(asked).doesNotContain(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"DEAD", "UNTRUSTED", "EMPTY", "NO_QUORUM"})
    void failureOfALearnedNodeDoesNotHideThatOfTheGivenOne(Host learned) {
        start(1).learn(urls(1, 2));
        hosts.put(1, Host.DEAD);
        hosts.put(2, learned);

        assertThatExceptionOfType(UnreachableException.class)
                .isThrownBy(() -> start(1).get("/nodes"))
                .withMessageContaining("127.0.0.1:1");
    }

    @Test
    void changedUrlsDropTheList() {
        start(1, 4).learn(urls(1, 2, 3));
        hosts.put(1, Host.DEAD);

        assertThatExceptionOfType(UnreachableException.class).isThrownBy(() -> start(1).get("/nodes"));
        assertThat(asked).containsOnly(1);
    }

    @Test
    void onlyAReadyNodeMakesAClientForgetOthers() {
        ClusterHttp client = start(1);
        client.learn(urls(1, 2, 3));

        hosts.put(1, Host.NO_QUORUM);
        client.learn(List.of());
        assertThat(client.urls()).isEqualTo(urls(1, 2, 3));
        assertThat(new LearnedNodes(folder, urls(1)).read()).isEqualTo(urls(2, 3));

        hosts.put(1, Host.SERVES);
        client.learn(urls(1, 4, 5));
        assertThat(client.urls()).isEqualTo(urls(1, 4, 5));
        assertThat(new LearnedNodes(folder, urls(1)).read()).isEqualTo(urls(4, 5));
    }

    @Test
    void learnedNodeThatListsNoOtherIsKept() {
        ClusterHttp client = start(1);
        client.learn(urls(1, 2, 3));
        hosts.put(1, Host.DEAD);

        client.get("/nodes");
        client.learn(List.of());

        assertThat(client.urls()).isEqualTo(urls(2, 1));
        assertThat(new LearnedNodes(folder, urls(1)).read()).isEqualTo(urls(2));
    }

    @Test
    void learnedNodeWithoutTlsIsNeverAsked() {
        new LearnedNodes(folder, urls(1)).save(List.of(URI.create("http://127.0.0.1:2")));
        hosts.put(1, Host.DEAD);

        assertThatExceptionOfType(UnreachableException.class).isThrownBy(() -> start(1).get("/nodes"));
        assertThat(asked).containsOnly(1);
    }

    @Test
    void damagedListOfRestoresStopsTheStart() {
        folder.change("generations", before -> Optional.of("{\"seen\":[".getBytes(UTF_8)));

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> start(1))
                .withMessageContaining("delete that file");
        assertThat(asked).isEmpty();
    }

    @Test
    void damagedListIsReplaced() {
        folder.change("learned", before -> Optional.of("{\"given\":[".getBytes(UTF_8)));

        start(1).learn(urls(1, 2));

        assertThat(new LearnedNodes(folder, urls(1)).read()).isEqualTo(urls(2));
    }

    @Test
    void onlyAClientThatWasServedWaitsAtAnEmptyCluster() {
        ClusterHttp served = start(1);
        served.get("/nodes");
        served.learn(urls(1, 2));
        hosts.put(1, Host.EMPTY);

        assertThatExceptionOfType(UnreachableException.class).isThrownBy(() -> served.post("/rooms"));
        assertThatExceptionOfType(ProblemException.class).isThrownBy(() -> start(1).get("/nodes"));
        assertThat(asked).containsOnly(1);
    }

    private ClusterHttp start(int... ports) {
        List<URI> given = urls(ports);
        ClusterHttp http = new ClusterHttp(
                given.get(0),
                url -> new NodeHttp(
                        url,
                        Optional.empty(),
                        Duration.ofMinutes(1),
                        request -> answer(url.getPort(), request.uri().getPath())));
        http.addAlternatives(given);
        http.persistOnceServed();
        http.remember(new LearnedNodes(folder, given));
        return http;
    }

    private NodeAnswer answer(int port, String path) throws IOException {
        asked.add(port);
        return switch (hosts.getOrDefault(port, Host.SERVES)) {
            case SERVES -> answerWith(200, "");
            case DEAD -> throw new ConnectException("connection refused");
            case UNTRUSTED -> throw new SSLHandshakeException("PKIX path building failed");
            case EMPTY -> path.equals("/readyz") ? answerWith(200, "") : problem(403, "user-unknown");
            case NO_QUORUM -> problem(503, "quorum-unconfirmed");
        };
    }

    private static NodeAnswer problem(int status, String code) {
        return answerWith(status, "{\"code\":\"" + code + "\",\"status\":" + status + "}");
    }

    private static NodeAnswer answerWith(int status, String body) {
        return new NodeAnswer(
                new AnswerHead(status, true, Map.of("content-type", List.of("application/problem+json"))),
                body.getBytes(UTF_8),
                Optional.empty());
    }

    private static List<URI> urls(int... ports) {
        return Arrays.stream(ports)
                .mapToObj(port -> URI.create("https://127.0.0.1:" + port))
                .toList();
    }
}
