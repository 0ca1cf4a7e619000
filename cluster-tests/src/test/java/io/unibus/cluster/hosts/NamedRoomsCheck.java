package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ClientListener;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Judge;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.TierLimit;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** All nodes know which rooms a connection has named, since each may close the connections to the others. */
final class NamedRoomsCheck {
    private final Identity admin;
    private final Identity bot;
    private final List<String> disconnections = new CopyOnWriteArrayList<>();

    NamedRoomsCheck(Random random) {
        this.admin = Identity.generate(Randoms.secure(random));
        this.bot = Identity.generate(Randoms.secure(random));
    }

    /** Pauses the second node for a moment. */
    void run(Cluster cluster) {
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        ClusterNode home = cluster.node(2);
        ControlPlaneClient elsewhere = ControlPlaneClient.of(cluster.node(1).url(), admin);
        elsewhere.addUser(new AddUserRequest(bot.endpoint(), new Handle("bot"), UserRole.MEMBER));
        Rooms rooms = new Rooms(elsewhere, admin);
        RoomId joined = rooms.create(Optional.empty(), new RoomPolicy(false)).roomId();
        RoomId ignored = rooms.create(Optional.empty(), new RoomPolicy(false)).roomId();
        rooms.invite(joined, bot.endpoint(), MemberRole.MEMBER);
        rooms.invite(ignored, bot.endpoint(), MemberRole.MEMBER);
        Await.until("both invitations to be known at " + home, HangLimit.DURATION, () -> roomsOfBot(home) == 2);

        try (UnibusClient client = connect(home)) {
            assertThat(client.room(joined).publish("granted")).succeedsWithin(HangLimit.DURATION);
            rooms.remove(ignored, bot.endpoint());
            Await.pause(Judge.REVOCATION_BOUND);
            assertThat(disconnections).isEmpty();

            home.pauseJvm();
            try {
                rooms.remove(joined, bot.endpoint());
                Await.until(
                        "another node to close the connection",
                        TierLimit.ofSeconds(20),
                        () -> !disconnections.isEmpty()
                                && cluster.others(home).stream().anyMatch(this::hasClosedBot));
            } finally {
                home.resume();
            }
        }
    }

    private boolean hasClosedBot(ClusterNode node) {
        return node.log().contains("closed a connection of " + bot.endpoint());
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
                .waitForNode(HangLimit.DURATION)
                .listener(new ClientListener() {
                    @Override
                    public void onDisconnected(String reason) {
                        disconnections.add(reason);
                    }
                })
                .connect();
    }
}
