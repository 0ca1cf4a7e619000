package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.unibus.client.ClientException;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.protocol.RoomPolicy;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A variant of {@link FaultKind#CONGEST} in which a leader keeps sending more than its link carries. */
@Tag("alone")
final class JammedLinkIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String JAMMED = "congested link";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void leaderWithdrawsAndTheOthersGoOn() {
        Cluster cluster = scenario.aCluster().withPartitions().start().awaitReady();
        cluster.awaitReplicas(cluster.size());
        ClusterNode leader = cluster.awaitLeader(Bucket.ROOMS);
        cluster.others(leader).forEach(other -> connect(cluster, other).subscribe("ballast"));
        Connection source = connect(cluster, leader);
        cluster.congest(leader.number());

        Await.until("the leader to notice the jam", LIMIT, () -> {
            sendBallast(source);
            Await.pause(Duration.ofMillis(100));
            return leader.log().contains(JAMMED);
        });
        Identity owner = Identity.generate(Randoms.secure(Settings.random()));
        Rooms rooms = new Rooms(cluster.others(leader).get(0).client(owner), owner);
        Await.until("a write through another node", LIMIT, () -> canCreateRoom(rooms));

        cluster.heal();
        cluster.awaitRecovered();
        assertThat(cluster.others(leader)).noneMatch(other -> other.log().contains(JAMMED));
    }

    private Connection connect(Cluster cluster, ClusterNode node) {
        Connection connection = ControlLogin.toSystem(node.nats(), cluster.key());
        scenario.closeAfterwards(connection);
        return connection;
    }

    private static void sendBallast(Connection source) {
        try {
            source.publish("ballast", new byte[16 << 10]);
        } catch (IllegalStateException e) {
            // The leader ends its server before it logs why.
        }
    }

    private static boolean canCreateRoom(Rooms rooms) {
        try {
            rooms.create(Optional.empty(), RoomPolicy.DEFAULT);
            return true;
        } catch (ClientException e) {
            return false;
        }
    }
}
