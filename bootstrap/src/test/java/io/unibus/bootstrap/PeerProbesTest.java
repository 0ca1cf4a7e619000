package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.ReservedPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PeerProbesTest {
    @Test
    void peerWhoseNameDoesNotResolveIsUnknown() throws InterruptedException {
        PeerAddress peer = new PeerAddress("no-such-host.invalid", 6222);
        try (PeerProbes probes = new PeerProbes(Optional::empty, host -> {
            throw new UnknownHostException(host);
        })) {
            assertThat(probes.probe(List.of(peer)))
                    .containsExactly(ProbeResult.without(peer, ProbeResult.Status.UNKNOWN));
        }
    }

    /** A load balancer without a backend behaves like this. Its own host being up says nothing about the peer's. */
    @Test
    void peerThatDisconnectsWithoutAGreetingIsPaused() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                PeerProbes probes = new PeerProbes(Optional::empty)) {
            Thread front = new Thread(() -> hangUp(listener), "front");
            front.start();
            PeerAddress peer = new PeerAddress("127.0.0.1", listener.getLocalPort());
            assertThat(probes.probe(List.of(peer)))
                    .containsExactly(ProbeResult.without(peer, ProbeResult.Status.PAUSED));
            front.join();
        }
    }

    @Test
    void closedPortRefuses() throws Exception {
        PeerAddress peer = new PeerAddress("127.0.0.1", ReservedPorts.next());
        try (PeerProbes probes = new PeerProbes(Optional::empty)) {
            assertThat(probes.probe(List.of(peer)))
                    .containsExactly(ProbeResult.without(peer, ProbeResult.Status.REFUSED));
        }
    }

    private static void hangUp(ServerSocket listener) {
        try {
            listener.accept().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
