package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MissingPeersTest {
    private static final PeerAddress PEER = new PeerAddress("10.0.0.2", 6222);

    private static String sentence(ProbeResult result) {
        return MissingPeers.sentence(Set.of("n2"), List.of(result), "ID1", "n1");
    }

    private static ProbeResult server(String name, String id) {
        return new ProbeResult(PEER, ProbeResult.Status.REACHABLE, name, id, "other", true);
    }

    @Test
    void saysWhatToDoWhenAllNodesAreThereAndTooFew() {
        assertThat(MissingPeers.tooFewNodes(2, 3))
                .isEqualTo(
                        "the cluster has 2 nodes, too few for 3 replicas: add nodes, or start all with --replicas 1");
        assertThat(MissingPeers.tooFewNodes(3, 3)).isEmpty();
        assertThat(MissingPeers.tooFewNodes(2, 1)).isEmpty();
    }

    @Test
    void doesNotListThisNodeAndConnectedPeers() {
        assertThat(sentence(server("n1", "ID1"))).isEmpty();
        assertThat(sentence(server("n2", "ID2"))).isEmpty();
    }

    @Test
    void namesTheReasonForEachMissingPeer() {
        assertThat(sentence(ProbeResult.without(PEER, ProbeResult.Status.REFUSED)))
                .isEqualTo("peers not connected: 10.0.0.2:6222 refuses connections");
        assertThat(sentence(ProbeResult.without(PEER, ProbeResult.Status.UNREACHABLE)))
                .endsWith("10.0.0.2:6222 cannot be reached");
        assertThat(sentence(server("n1", "ID9"))).endsWith("10.0.0.2:6222 is another node that is also named n1");
        assertThat(sentence(server("n3", "ID3")))
                .endsWith("10.0.0.2:6222 (n3) answers but is not connected: does it have another cluster key or"
                        + " cluster name (other)?");
    }
}
