package io.unibus.gateway.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.gateway.forward.HttpTarget;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.port.RemotePort;
import io.unibus.gateway.port.a2a.AgentCards;
import io.unibus.gateway.port.a2a.AgentResponder;
import io.unibus.protocol.Endpoint;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** A room in which Bob exposes the sockets of a test as HTTP ports. Closing it ends all that it has made. */
final class HttpScene {
    static final HttpListener.Settings PINNED = new HttpListener.Settings(
            Optional.empty(),
            false,
            new HttpListener.Limits(
                    HttpListener.Limits.DEFAULT.connections(), Duration.ofHours(1), Duration.ofHours(1)));

    private final TestBus bus = new TestBus();
    private final List<BusRoom> members = bus.room("team", "Alice", "Bob", "Carol");
    private final Deque<AutoCloseable> closers = new ArrayDeque<>(List.of(bus));
    private final Path state;

    final BusRoom alice = members.get(0);
    final BusRoom bob = members.get(1);
    final BusRoom carol = members.get(2);
    final List<String> log = new CopyOnWriteArrayList<>();

    HttpScene(Path state) {
        this.state = state;
    }

    Endpoint endpoint(String member) {
        return bus.profile(member).identity().endpoint();
    }

    BusRoom secondBob() {
        return bus.connect("Bob").room(bob.id());
    }

    ServerSocket server() throws IOException {
        ServerSocket server = closeLater(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        server.setSoTimeout(HangLimit.MILLIS);
        return server;
    }

    /** Returns a port that refuses connections. It stays bound, so that no other server can get it. */
    int stoppedPort() throws IOException {
        Socket holder = closeLater(new Socket());
        holder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return holder.getLocalPort();
    }

    static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    static String url(ServerSocket server) {
        return url(server.getLocalPort());
    }

    ServiceHandle expose(BusRoom room, ServiceOffer offer, String url) {
        TargetServer server = new TargetServer(HttpTarget.parse(url));
        HttpPortExposure.Responder responder = offer.name().startsWith("a2a/")
                ? new AgentResponder(new AgentCards(server, log::add))
                : ExposedRequest::forward;
        return room.serve(offer, closeLater(new HttpPortExposure(server, responder, log::add)));
    }

    /** Exposes a URL, and returns Alice's listener for it. */
    HttpListener port(String service, String url) throws IOException {
        expose(bob, ServiceOffer.named(service), url);
        return listen(alice, service, PINNED);
    }

    HttpListener listen(BusRoom room, String service, HttpListener.Settings settings, Endpoint... from)
            throws IOException {
        await(() -> offers(room, service) > 0);
        RemotePort port =
                RemotePort.find(room, service.substring(service.indexOf('/') + 1), List.of(from), state, log::add);
        return closeLater(HttpListener.start(LoopbackAddress.parse("127.0.0.1:0"), port, settings, log::add));
    }

    static long offers(BusRoom room, String service) {
        return room.present().stream()
                .flatMap(instance -> instance.services().stream())
                .filter(offered -> offered.name().equals(service))
                .count();
    }

    static void await(BooleanSupplier condition) {
        Polling.everyMillis(5).await("a condition", condition::getAsBoolean);
    }

    Wire connect(HttpListener listener) throws IOException {
        InetSocketAddress address = listener.address().socketAddress();
        return wire(new Socket(address.getAddress(), address.getPort()));
    }

    Wire accept(ServerSocket server) throws IOException {
        return wire(server.accept());
    }

    /** Shows that the server has got no request, by requiring that a new one is its next. */
    void requireNoRequest(HttpListener listener, ServerSocket server, String path) throws IOException {
        Wire client = connect(listener).request("GET " + path + "?next");
        Wire served = accept(server);
        assertThat(served.head()).startsWith("GET " + path + "?next ");
        served.answer("next");
        assertThat(client.message()).endsWith("next");
    }

    private Wire wire(Socket socket) throws IOException {
        closeLater(socket).setSoTimeout(HangLimit.MILLIS);
        return new Wire(socket);
    }

    private <T extends AutoCloseable> T closeLater(T closer) {
        closers.push(closer);
        return closer;
    }

    void close() throws Exception {
        for (AutoCloseable closer : closers) {
            closer.close();
        }
    }
}
