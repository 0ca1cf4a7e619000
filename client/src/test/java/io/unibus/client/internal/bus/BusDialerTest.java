package io.unibus.client.internal.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.nats.client.AuthenticationException;
import io.unibus.client.internal.http.HttpProxy;
import io.unibus.protocol.BusNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BusDialerTest {
    private static final URI PORT = URI.create("nats://a.invalid:4222");
    private static final URI WEB_SOCKET = URI.create("ws://a.invalid/bus");
    private static final BusServers SERVERS = new BusServers(
            List.of(PORT, WEB_SOCKET),
            Set.of(WEB_SOCKET),
            List.of(new BusNode("a", URI.create("http://a.invalid"), PORT, List.of(), Optional.of("ID"))),
            false);

    private final BusDialer dialer =
            new BusDialer(EnumSet.allOf(BusTransport.class), Optional.empty(), url -> Optional.empty());

    private interface Port {
        void answer(BusAttempt attempt) throws IOException;
    }

    /** Returns the address that wins when {@code /bus} works. */
    private URI connect(Port port) throws IOException, InterruptedException {
        AtomicReference<URI> winner = new AtomicReference<>();
        dialer.connect(SERVERS, attempt -> {
                    if (attempt.transport() == BusTransport.NATS) {
                        port.answer(attempt);
                    } else {
                        attempt.greetedBy("any", "any");
                    }
                    winner.set(attempt.address());
                    return RecordingLink.withoutSession();
                })
                .close();
        return Objects.requireNonNull(winner.get());
    }

    private static void refuseConnection(BusAttempt attempt) throws IOException {
        throw new ConnectException("refused at " + attempt.address());
    }

    private static void refuseLogin(BusAttempt attempt) throws IOException {
        attempt.greetedBy("ID", "a");
        attempt.sendsLogin();
        throw new AuthenticationException("Authorization Violation");
    }

    @Test
    void onlyTheWebSocketIsTriedThroughTheProxyAndNeverDirectly() {
        HttpProxy proxy = new HttpProxy(InetSocketAddress.createUnresolved("p.invalid", 1), Optional.of("secret"));
        BusDialer proxied =
                new BusDialer(EnumSet.allOf(BusTransport.class), Optional.empty(), url -> Optional.of(proxy));

        assertThatIOException()
                .isThrownBy(() -> proxied.connect(SERVERS, attempt -> {
                    throw new ConnectException("no");
                }))
                .withMessage("%s (no), %s (no; %s)", PORT, WEB_SOCKET, proxy.advice(WEB_SOCKET))
                .withMessageContainingAll("p.invalid:1", "add a.invalid to NO_PROXY");
    }

    @Test
    void restartedServerIsKnownByItsNameWhereItWasBefore() throws Exception {
        assertThat(connect(attempt -> attempt.greetedBy("ID", "a"))).isEqualTo(PORT);
        assertThat(connect(attempt -> attempt.greetedBy("NEW", "a"))).isEqualTo(PORT);
        assertThat(connect(attempt -> attempt.greetedBy("NEW", "b"))).isEqualTo(WEB_SOCKET);
    }

    @Test
    void portThatHasWorkedIsTriedFirstAgainAfterAnOutage() throws Exception {
        assertThat(connect(attempt -> attempt.greetedBy("ID", "a"))).isEqualTo(PORT);
        assertThat(connect(BusDialerTest::refuseConnection)).isEqualTo(WEB_SOCKET);
        assertThat(connect(attempt -> attempt.greetedBy("ID", "a"))).isEqualTo(PORT);
    }

    @Test
    void onlyThePortsThirdRefusedLoginLeadsToTheWebSocket() throws Exception {
        for (int i = 0; i < 2; i++) {
            assertThatExceptionOfType(AuthenticationException.class)
                    .isThrownBy(() -> connect(BusDialerTest::refuseLogin));
        }
        assertThat(connect(BusDialerTest::refuseLogin)).isEqualTo(WEB_SOCKET);
    }

    @Test
    void failureHasEachAddressOfTheForcedTransport() {
        BusDialer forced = new BusDialer(Set.of(BusTransport.NATS), Optional.empty(), url -> Optional.empty());

        assertThatIOException()
                .isThrownBy(() -> forced.connect(SERVERS, attempt -> {
                    throw new ConnectException("refused");
                }))
                .withMessage(PORT + " (refused)");
    }

    @ParameterizedTest
    @CsvSource({"ws://h/bus, 80", "wss://h/x/bus, 443", "wss://[::1]:8443/bus, 8443"})
    void portIsTheSchemesDefaultUnlessNamed(URI address, int port) {
        assertThat(new BusAttempt(address, Optional.empty(), Optional.empty(), (id, name) -> true).port())
                .isEqualTo(port);
    }
}
