package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.EchoMeter;
import io.unibus.cluster.NatsSocket;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Workers;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that refused logins and forbidden messages, as many as clients can send, neither fill the log of a node with
 * bus-auth {@code enforce} nor stop its peers.
 *
 * <p>Long variant: {@code -Dunibus.refused.logins=10000} (refused logins and forbidden messages).
 */
final class EnforcedFloodIT {
    private static final int ATTACKERS = 128;
    private static final int FORBIDDEN_MESSAGES = 100_000;
    private static final int MAX_LINES = 100;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Identity alice = Identity.generate(Randoms.secure(random));
    private final Identity bob = Identity.generate(Randoms.secure(random));
    private final Identity stranger = Identity.generate(Randoms.secure(random));

    @Test
    void refusedLoginsAndForbiddenMessagesFillNoLogAndStopNobody() throws IOException {
        NodeProcess node = scenario.aNode().with("--bus-auth", "enforce").start();
        String bus = node.awaitReady().nats();
        scenario.addAdmin(alice.endpoint());
        scenario.addAdmin(bob.endpoint());
        long linesBefore = node.log().lines().count();
        try (BusMember member = BusMember.of(bus, bob)) {
            Await.until("a login", HangLimit.DURATION, member::isConnected);
            EchoMeter echoes = new EchoMeter(member, bob);
            AtomicInteger refused = new AtomicInteger();
            try (Workers attackers = new Workers();
                    Workers measuring = new Workers()) {
                AtomicInteger left = new AtomicInteger(Settings.refusedLogins());
                for (int i = 0; i < ATTACKERS; i++) {
                    attackers.begin(() -> {
                        while (left.getAndDecrement() > 0) {
                            refused.addAndGet(isRefused(bus) ? 1 : 0);
                        }
                    });
                }
                attackers.begin(() -> publishWhatIsForbidden(bus));
                measuring.begin(echoes::run);
                attackers.awaitEnd(Duration.ofMinutes(8));
                echoes.end();
                measuring.awaitEnd();
            }
            assertThat(refused).hasValue(Settings.refusedLogins());
            long lines = node.log().lines().count() - linesBefore;
            System.out.printf(
                    "EnforcedFloodIT: %d logins refused, %d messages forbidden: %d lines of log; %s%n",
                    refused.get(), FORBIDDEN_MESSAGES, lines, echoes);
            assertThat(lines).isLessThan(MAX_LINES);
            assertThat(member.losses()).isZero();
        }
    }

    /** Logs in as somebody who is not on the allowlist, and returns whether that was refused. */
    private boolean isRefused(String bus) {
        try (Socket socket = NatsSocket.connect(bus)) {
            NatsSocket.logIn(socket, stranger);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).contains("-ERR");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void publishWhatIsForbidden(String bus) {
        byte[] message = "PUB somebody.elses.room 4\r\ntext\r\n".getBytes(StandardCharsets.UTF_8);
        try (Socket socket = NatsSocket.connect(bus)) {
            NatsSocket.logIn(socket, alice);
            Thread reader = new Thread(() -> discard(socket), "flood-reader");
            reader.setDaemon(true);
            reader.start();
            OutputStream out = socket.getOutputStream();
            for (int i = 0; i < FORBIDDEN_MESSAGES; i++) {
                out.write(message);
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void discard(Socket socket) {
        try {
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException closed) {
            return;
        }
    }
}
