package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Starts several servers that form a cluster. */
class ClusterConfigIT {
    private static final String CONNECTED = "Route connection created";

    private final Scenario scenario = new Scenario();
    private final Map<String, Set<String>> lines = new ConcurrentHashMap<>();

    @AfterEach
    void end() throws Exception {
        scenario.close();
    }

    /** Gives each server its own listening address, which differs from the source address of its connections. */
    @Test
    void serversThatKnowOnlyTheFirstConnectToEachOther() throws Exception {
        HostPort first = address("127.0.0.1");
        HostPort second = address("127.0.0.2");
        HostPort third = address("127.0.0.3");
        start("first", first, first);
        start("second", second, first);
        start("third", third, first);
        Scenario.await(
                "a route between the second and the third",
                HangLimit.DURATION,
                () -> dialled("second", third) || dialled("third", second));
    }

    @Test
    void replacedRoutesHoldFromAReloadUntilARestart() throws Exception {
        HostPort first = address("127.0.0.1");
        HostPort second = address("127.0.0.2");
        HostPort third = address("127.0.0.3");
        NatsServer server = start("first", first, second);
        start("third", third, third);

        server.replaceRoutes(List.of(third));
        assertThat(new ProcessBuilder("sh", "-c", "kill -HUP " + server.pid().orElseThrow())
                        .start()
                        .waitFor())
                .isZero();
        Scenario.await("a route to the new address", HangLimit.DURATION, () -> dialled("first", third));

        server.restart("a test");
        server.awaitReady(HangLimit.DURATION);
        start("second", second, second);
        Scenario.await("a route to the configured address", HangLimit.DURATION, () -> dialled("first", second));

        server.stop();
        assertThatIllegalStateException().isThrownBy(() -> server.replaceRoutes(List.of()));
    }

    private boolean dialled(String from, HostPort to) {
        return lines.getOrDefault(from, Set.of()).stream()
                .anyMatch(line -> line.startsWith(to + " - rid:") && line.endsWith(CONNECTED));
    }

    private NatsServer start(String name, HostPort listen, HostPort route) {
        Path data = scenario.root.resolve(name);
        Set<String> said = ConcurrentHashMap.newKeySet();
        lines.put(name, said);
        ServerConfig config = ServerConfig.builder(name)
                .account(new NatsAccount("APP", false, List.of(NatsUser.password("app", Scenario.PASSWORD))))
                .cluster(new ClusterConfig("c", listen, List.of(route), Optional.empty()))
                .build();
        NatsServer server = scenario.build(
                Scenario.builder(scenario.binary, config, data).logListener(line -> said.add(line.message())));
        server.start(HangLimit.DURATION);
        return server;
    }

    private static HostPort address(String host) throws IOException {
        return new HostPort(host, Scenario.freeAddress().port());
    }
}
