package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.embeddednats.LogLine;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class ClusterTroublesTest {
    private final AtomicLong now = new AtomicLong();
    private final ClusterTroubles troubles = new ClusterTroubles(now::get);

    @Test
    void refusedLoginNamesTheKeyOptionWhileItIsLogged() {
        say("127.0.0.2:6222 - rid:7 - Route Error 'Authorization Violation'");
        say("127.0.0.2:6222 - rid:8 - Route Error 'Authorization Violation'");
        assertThat(troubles.present())
                .singleElement()
                .asString()
                .contains("127.0.0.2:6222")
                .contains("--cluster-key");
        now.addAndGet(Duration.ofSeconds(16).toNanos());
        assertThat(troubles.present()).isEmpty();
    }

    @Test
    void duplicateNodeNameNamesTheOption() {
        say("127.0.0.2:51234 - rid:9 - Remote server has a duplicate name: \"a\"");
        assertThat(troubles.present()).singleElement().asString().contains("--name");
    }

    @Test
    void otherAuthorityIsLoggedOnceAndNamesTheKeyOption() {
        say("127.0.0.2:51234 - rid:9 - TLS route handshake error: remote error: tls: bad certificate");
        say("127.0.0.2:51236 - rid:11 - TLS route handshake error: remote error: tls: bad certificate");
        assertThat(troubles.present()).singleElement().asString().contains("--cluster-key");
    }

    @Test
    void handshakeWithADyingNodeIsNoMistake() {
        say("127.0.0.2:51234 - rid:9 - TLS route handshake error: EOF");
        say("127.0.0.2:51234 - rid:9 - TLS route handshake error: read tcp 1->2: read: connection reset by peer");
        assertThat(troubles.present()).isEmpty();
    }

    @Test
    void unreachableNodeIsNoMistake() {
        say("Error trying to connect to route (attempt 1): dial tcp 127.0.0.2:6222: connect: connection refused");
        assertThat(troubles.present()).isEmpty();
    }

    @Test
    void oldHostIsReportedOnceWithARemedy() {
        refuse(51234, "unibus", "unibus-0123456789abcdef");
        refuse(51236, "unibus", "unibus-0123456789abcdef");
        say(
                "10.0.0.2:6222 - rid:9 - Route Error 'Rejecting connection, cluster name \"unibus-0123456789abcdef\" does not match \"unibus\"'");
        assertThat(troubles.present()).singleElement().asString().contains("10.0.0.2", "stop its node for good");
    }

    @Test
    void emptyNodeThatLearnsTheNameIsNoMistake() {
        refuse(51234, "unibus+new", "second");
        refuse(51236, "second", "unibus+new");
        assertThat(troubles.present()).isEmpty();
        assertThat(troubles.callers()).containsOnlyKeys("10.0.0.2").containsValue("second");

        refuse(51238, "third+new", "second");
        assertThat(troubles.present()).singleElement().asString().contains("--cluster-name");
    }

    private void refuse(int port, String theirs, String ours) {
        say("10.0.0.2:%d - rid:9 - Rejecting connection, cluster name \"%s\" does not match \"%s\""
                .formatted(port, theirs, ours));
    }

    private void say(String message) {
        troubles.said(new LogLine(Level.ERROR, message));
    }
}
