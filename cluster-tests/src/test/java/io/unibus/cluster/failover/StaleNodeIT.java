package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ClientException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.client.StateDirectory;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.Judge;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a client that asks a node that was just cut off, and so does not know the newest links of a room. */
final class StaleNodeIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @Test
    void nodeThatIsBehindIsNotTakenForOneThatHasLostLinks() {
        Cluster cluster =
                scenario.aCluster().withNodes(3).withPartitions().start().awaitReady();
        Identity owner = Identity.generate(Randoms.secure(random));
        List<ClientException> refusals = new ArrayList<>();
        try (StateDirectory state = StateDirectory.open(scenario.directory("state"), TIMEOUT)) {
            Rooms current = new Rooms(api(cluster, 1, owner), owner, state);
            Rooms behind = new Rooms(api(cluster, 3, owner), owner, state);
            RoomId room = current.create(Optional.of(new Subject("team")), RoomPolicy.DEFAULT)
                    .roomId();
            behind.verify(room);
            cluster.isolate(3);
            rekeyInTheEnd(current, room);
            long end =
                    System.nanoTime() + Judge.REVOCATION_BOUND.multipliedBy(2).toNanos();
            while (System.nanoTime() - end < 0) {
                try {
                    behind.verify(room);
                } catch (ClientException e) {
                    refusals.add(e);
                }
            }
            cluster.heal();
            cluster.awaitRecovered();
            assertThat(behind.verify(room)).isPresent();
        }
        System.out.println("StaleNodeIT: " + refusals.size() + " refusals, the first: " + refusals.get(0));
        assertThat(refusals)
                .isNotEmpty()
                .allSatisfy(e -> assertThat(e).isInstanceOf(ProblemException.class))
                .allSatisfy(e -> assertThat(((ProblemException) e).status()).isEqualTo(503));
    }

    private static ControlPlaneClient api(Cluster cluster, int node, Identity identity) {
        return ControlPlaneClient.of(cluster.node(node).url(), identity);
    }

    /** Rekeys as soon as the buckets have leaders on the side of the majority. */
    private static void rekeyInTheEnd(Rooms rooms, RoomId room) {
        Await.until("a rekey", HangLimit.DURATION, () -> {
            try {
                rooms.rekey(room);
                return true;
            } catch (ProblemException e) {
                assertThat(e.status()).as(e.getMessage()).isEqualTo(503);
                return false;
            } catch (OutcomeUnknownException e) { // it was sent while the leaders were being cut off
                return false;
            }
        });
    }
}
