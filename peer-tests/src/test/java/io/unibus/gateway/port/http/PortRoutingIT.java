package io.unibus.gateway.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.gateway.port.RemotePort;
import io.unibus.protocol.Endpoint;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The routing of a request that some instances cannot take. */
@SuppressWarnings("NullAway.Init") // set before all tests
final class PortRoutingIT {
    private static HttpScene scene;
    private static BusRoom secondBob;

    @BeforeAll
    static void open(@TempDir Path state) {
        scene = new HttpScene(state);
        secondBob = scene.secondBob();
    }

    @AfterAll
    static void close() throws Exception {
        scene.close();
    }

    @Test
    void balancingSkipsAnInstanceThatDoesNotAllowTheMember() throws IOException {
        ServerSocket server = scene.server();
        ServiceOffer offer = ServiceOffer.named("http/mixed");
        scene.expose(scene.bob, offer, HttpScene.url(server));
        scene.expose(scene.carol, offer.allow(scene.endpoint("Bob")), HttpScene.url(scene.server()));
        HttpListener listener = balanced(offer, 2, scene.endpoint("Bob"), scene.endpoint("Carol"));

        // The first request stays open, so the other instance has fewer.
        scene.connect(listener).request("GET /");
        scene.accept(server).head();
        scene.requireNoRequest(listener, server, "/");
    }

    @Test
    void requestTakesAFreeSlotWhileOneServerIsDownAndOneIsBusy() throws IOException {
        ServerSocket busy = scene.server();
        ServerSocket free = scene.server();
        ServiceOffer offer = ServiceOffer.named("http/three");
        scene.expose(scene.bob, offer.concurrency(1), HttpScene.url(busy));
        scene.connect(balanced(offer, 1)).request("GET /");
        scene.accept(busy).head();
        scene.expose(secondBob, offer.concurrency(16), HttpScene.url(free));
        scene.expose(scene.secondBob(), offer, HttpScene.url(scene.stoppedPort()));
        HttpListener listener = balanced(offer, 3);

        for (int i = 0; i < 12; i++) {
            scene.connect(listener).post("/", "body " + i);
            assertThat(scene.accept(free).message()).endsWith("body " + i);
        }
    }

    @Test
    void waitingRequestMovesOnWhenItsInstanceStops() throws IOException {
        ServerSocket busy = scene.server();
        ServerSocket fresh = scene.server();
        ServiceOffer offer = ServiceOffer.named("http/moving").concurrency(1);
        ServiceHandle stopping = scene.expose(scene.bob, offer, HttpScene.url(busy));
        scene.connect(balanced(offer, 1)).request("GET /");
        scene.accept(busy).head();
        int down = scene.stoppedPort();
        scene.expose(secondBob, offer, HttpScene.url(down));

        scene.connect(balanced(offer, 2)).post("/", "waited");
        HttpScene.await(() -> scene.log.stream().anyMatch(line -> line.contains(":" + down + ":")));

        scene.expose(scene.secondBob(), offer, HttpScene.url(fresh));
        HttpScene.await(() -> HttpScene.offers(scene.alice, offer.name()) == 3);
        stopping.close();

        assertThat(scene.accept(fresh).message()).endsWith("waited");
    }

    @Test
    void slotThatIsAboutToBeFreeCausesNoRefusal(@TempDir Path state) throws IOException {
        scene.port("http/full", HttpScene.url(scene.server()));
        RemotePort port = RemotePort.find(scene.alice, "full", List.of(), state, scene.log::add);
        AtomicInteger attempts = new AtomicInteger();

        String result = port.atPinnedInstance(request -> {
            if (attempts.incrementAndGet() == 1) {
                throw new CallException(CallException.BUSY, "the last handler has not returned yet");
            }
            return "taken";
        });

        assertThat(result).isEqualTo("taken");
    }

    @Test
    void listenerWithoutANodeDoesNotBlameTheOtherEnd(@TempDir Path state) throws IOException {
        scene.port("http/cut", HttpScene.url(scene.server()));
        CallException failure = new CallException(CallException.NO_WORKER, "no worker was reached");
        failure.initCause(new UnreachableException("no node"));

        assertThat(RemotePort.find(scene.alice, "cut", List.of(), state, scene.log::add)
                        .explain(failure))
                .hasMessageContaining("reaches no node")
                .hasMessageNotContaining("port expose");
    }

    @Test
    void listenerSaysWhenItsPortHasChangedItsProtocol() throws IOException {
        String url = HttpScene.url(scene.server());
        ServiceHandle plain = scene.expose(scene.bob, ServiceOffer.named("http/agent"), url);
        HttpListener listener = scene.listen(scene.alice, "http/agent", HttpScene.PINNED);
        plain.close();
        scene.expose(scene.bob, ServiceOffer.named("a2a/agent"), url);
        HttpScene.await(() -> HttpScene.offers(scene.alice, "a2a/agent") == 1);

        assertThat(scene.connect(listener).request("GET /").message())
                .contains(" 503 ", "is now offered as a2a/agent", "restart `unibus port connect`");
    }

    private static HttpListener balanced(ServiceOffer offer, int instances, Endpoint... from) throws IOException {
        HttpScene.await(() -> HttpScene.offers(scene.alice, offer.name()) == instances);
        return scene.listen(
                scene.alice,
                offer.name(),
                new HttpListener.Settings(Optional.empty(), true, HttpListener.Limits.DEFAULT),
                from);
    }
}
