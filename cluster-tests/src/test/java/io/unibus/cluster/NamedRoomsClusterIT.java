package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ClientListener;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** All nodes know which rooms a connection has named, since each may close the connections to the others. */
final class NamedRoomsClusterIT {
    private static final Duration SOON = Duration.ofSeconds(20);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity admin = Identity.generate(Randoms.secure(Settings.random()));
    private final Identity bot = Identity.generate(Randoms.secure(Settings.random()));
    private final List<String> disconnections = new CopyOnWriteArrayList<>();

    @Test
    void otherNodesCloseAConnectionForARoomThatItHasAskedForAndForNoOther() {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        cluster.addAdmin(admin.endpoint());
        ClusterNode home = cluster.node(2);
        ControlPlaneClient elsewhere = ControlPlaneClient.of(cluster.node(1).url(), admin);
        elsewhere.addUser(new AddUserRequest(bot.endpoint(), new Handle("bot"), UserRole.MEMBER));
        Rooms rooms = new Rooms(elsewhere, admin);
        RoomId joined = rooms.create(Optional.empty(), new RoomPolicy(false)).roomId();
        RoomId ignored = rooms.create(Optional.empty(), new RoomPolicy(false)).roomId();
        rooms.invite(joined, bot.endpoint(), MemberRole.MEMBER);
        rooms.invite(ignored, bot.endpoint(), MemberRole.MEMBER);
        Await.until("both invitations to be known at " + home, SOON, () -> roomsOfBot(home) == 2);

        try (UnibusClient client = connect(home)) {
            assertThat(client.room(joined).publish("granted")).succeedsWithin(SOON);
            rooms.remove(ignored, bot.endpoint());
            Await.pause(Judge.REVOCATION_BOUND);
            assertThat(disconnections).isEmpty();

            home.pauseJvm();
            try {
                rooms.remove(joined, bot.endpoint());
                Await.until("the connection to be closed", SOON, () -> !disconnections.isEmpty());
            } finally {
                home.resume();
            }
        }
    }

    private int roomsOfBot(ClusterNode node) {
        try {
            return ControlPlaneClient.of(node.url(), bot)
                    .roomsOf(bot.endpoint())
                    .size();
        } catch (ProblemException e) {
            return 0;
        }
    }

    private UnibusClient connect(ClusterNode node) {
        return UnibusClient.builder(node.url())
                .identity(bot)
                .stateless()
                .listener(new ClientListener() {
                    @Override
                    public void onDisconnected(String reason) {
                        disconnections.add(reason);
                    }
                })
                .connect();
    }
}
