package io.unibus.node.bus.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.bus.system.ConnectionId;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LoginGateTest implements AuthReply {
    private long nanos;
    private int allowed;
    private final LoginGate gate =
            new LoginGate(new OpenLoginPolicy(request -> {}), Duration.ofSeconds(30), () -> nanos);

    /** Abandoned logins would fill the queue of the next policy. */
    @Test
    void longPauseEndsWithOnlyTheLoginsThatTheServerStillAwaits() {
        gate.set(LoginGate.State.PAUSED);
        Optional<String> none = Optional.empty();
        for (int i = 0; i < 10; i++) {
            gate.decide(
                    new AuthRequest(new ConnectionId("S", i), "", "", "", none, none, none, none, Optional.empty()),
                    this);
            nanos += Duration.ofSeconds(11).toNanos();
        }
        assertThat(allowed).isZero();
        gate.set(LoginGate.State.OPEN);
        assertThat(allowed).isEqualTo(2);
    }

    @Override
    public void allow(BusPermissions permissions) {
        allowed++;
    }

    @Override
    public void refuse(String reason) {
        throw new AssertionError(reason);
    }
}
