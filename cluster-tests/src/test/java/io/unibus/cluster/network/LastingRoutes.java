package io.unibus.cluster.network;

import static io.nats.client.support.JsonValueUtils.readArray;
import static io.nats.client.support.JsonValueUtils.readLong;
import static io.nats.client.support.JsonValueUtils.readObject;

import io.nats.client.Connection;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Timeline;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Asks each server of a running cluster without TLS for its own routes. The scenario closes the connections. */
final class LastingRoutes {
    private static final Duration RETURN_BOUND = Duration.ofSeconds(20);

    /** Longer than a route lives that is closed as a duplicate. */
    private static final Duration LASTING = Duration.ofSeconds(3);

    private final List<Connection> servers;

    LastingRoutes(Scenario scenario, Cluster cluster) {
        servers = cluster.nodes().stream()
                .map(node -> ControlLogin.toSystem(node.nats(), cluster.key()))
                .toList();
        servers.forEach(scenario::closeAfterwards);
    }

    /** Waits until the servers have closed all routes. */
    void awaitNone() {
        Await.until("the end of all routes", HangLimit.DURATION, () -> ids().isEmpty());
    }

    /** Requires that all routes come back within the promised time, and then stay. */
    void requireReturn() {
        long begin = System.nanoTime();
        AtomicLong changed = new AtomicLong(begin);
        AtomicReference<List<Long>> last = new AtomicReference<>(List.of());
        Await.until("lasting routes between all servers", HangLimit.DURATION, () -> {
            List<Long> ids = ids();
            if (!last.getAndSet(ids).equals(ids)) {
                changed.set(System.nanoTime());
            }
            return ids.size() == servers.size() * (servers.size() - 1)
                    && System.nanoTime() - changed.get() >= LASTING.toNanos();
        });
        Duration took = Duration.ofNanos(changed.get() - begin);
        Timeline.print("the routes were back after " + took.toMillis() + " ms");
        FullTier.requireWithin("the return of the routes", took, RETURN_BOUND);
    }

    private List<Long> ids() {
        Await.pause(Duration.ofMillis(100));
        return servers.stream().flatMap(server -> idsAt(server).stream()).toList();
    }

    private static List<Long> idsAt(Connection server) {
        String subject = "$SYS.REQ.SERVER." + server.getServerInfo().getServerId() + ".ROUTEZ";
        try {
            byte[] answer = Optional.ofNullable(server.request(subject, new byte[0], HangLimit.DURATION))
                    .orElseThrow()
                    .getData();
            return readArray(readObject(JsonParser.parse(answer), "data"), "routes").stream()
                    .map(route -> readLong(route, "rid", 0))
                    .sorted()
                    .toList();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } catch (JsonParseException e) {
            throw new AssertionError(e);
        }
    }
}
