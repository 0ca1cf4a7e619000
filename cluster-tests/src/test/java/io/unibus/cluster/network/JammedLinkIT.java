package io.unibus.cluster.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.unibus.client.ClientException;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.FaultKind;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Timeline;
import io.unibus.cluster.Workers;
import io.unibus.protocol.RoomPolicy;
import io.unibus.store.records.Bucket;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A variant of {@link FaultKind#CONGEST} in which a peer sends more than its node's link carries, for as long as it is connected. */
@Tag("alone")
final class JammedLinkIT {
    private static final Duration LIMIT = Duration.ofSeconds(150);

    /** The others have recovered once each of their writes has succeeded for this long. */
    private static final Duration STEADY = Duration.ofSeconds(15);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void othersGoOnAndNoServerIsStopped() {
        Cluster cluster = scenario.aCluster().withPartitions().start().awaitReady();
        cluster.awaitReplicas(cluster.size());
        ClusterNode leader = cluster.awaitLeader(Bucket.ROOMS);
        cluster.others(leader).forEach(other -> connect(other).subscribe("ballast"));
        Connection source = connect(leader);
        List<Proc> servers =
                cluster.nodes().stream().map(node -> node.process().child()).toList();
        Identity owner = Identity.generate(Randoms.secure(Settings.random()));
        Rooms rooms = new Rooms(cluster.others(leader).get(0).client(owner), owner);
        AtomicBoolean isOver = new AtomicBoolean();
        cluster.congest(leader.number());

        try (Workers ballast = new Workers()) {
            ballast.begin(() -> {
                while (!isOver.get() && sendBallast(source)) {
                    Await.pause(Duration.ofMillis(100));
                }
            });
            Timeline.print("the others recovered from the jam after "
                    + awaitSteadyWrites(rooms).toMillis() + " ms");
            isOver.set(true);
            ballast.awaitEnd();
        }

        cluster.heal();
        cluster.awaitRecovered();
        assertThat(servers).allMatch(Proc::isRunning);
    }

    private Connection connect(ClusterNode node) {
        try {
            Connection connection = Nats.connect(
                    Options.builder().server(node.nats()).noReconnect().build());
            scenario.closeAfterwards(connection);
            return connection;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean sendBallast(Connection source) {
        try {
            source.publish("ballast", new byte[16 << 10]);
            return true;
        } catch (IllegalStateException disconnected) {
            return false;
        }
    }

    /** Returns the time until the last write that failed. */
    private static Duration awaitSteadyWrites(Rooms rooms) {
        long begin = System.nanoTime();
        AtomicLong lastFailure = new AtomicLong(begin);
        Await.until("steady writes through another node", LIMIT.plus(STEADY), () -> {
            Await.pause(Duration.ofMillis(500));
            if (!canCreateRoom(rooms)) {
                lastFailure.set(System.nanoTime());
            }
            return System.nanoTime() - lastFailure.get() >= STEADY.toNanos();
        });
        return Duration.ofNanos(lastFailure.get() - begin);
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
