package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Checks that the answer which a replicated stream sends to a duplicate reaches no subject that its publisher has named. */
final class HistoryIsolationCheck {
    private static final RoomPolicy KEPT =
            new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 8L << 20));

    private final Identity admin;
    /** The subjects of the messages that the server has published as answers, in either account. */
    private final Queue<String> answered = new ConcurrentLinkedQueue<>();

    HistoryIsolationCheck(Random random) {
        this.admin = Identity.generate(Randoms.secure(random));
    }

    /** Needs {@link Unibus#QUICK_KEEPERS}, and a bus on which a peer may use any subject. */
    void run(Scenario scenario, Cluster cluster) throws Exception {
        cluster.addAdmin(admin.endpoint());
        Rooms rooms = new Rooms(ControlPlaneClient.of(cluster.node(1).url(), admin), admin);
        RoomId own = rooms.create(Optional.empty(), KEPT).roomId();
        RoomId other = rooms.create(Optional.empty(), KEPT).roomId();
        List<String> replies = List.of(
                BusSubjects.written(other),
                "one-way." + BusSubjects.written(other),
                BusSubjects.logged(other),
                "$JS.API.STREAM.LEADER.STEPDOWN." + BusSubjects.historyStream(other),
                "team.plain");
        Connection history = ControlLogin.toHistory(cluster.node(1).nats(), cluster.key());
        scenario.closeAfterwards(history);
        Await.until("the histories to be protected", HangLimit.DURATION, () -> noneIsDirect(history));
        history.createDispatcher(message -> {
                    if (new String(message.getData(), StandardCharsets.UTF_8).contains("\"duplicate\"")) {
                        answered.add(message.getSubject());
                    }
                })
                .subscribe(">");
        history.flush(HangLimit.DURATION);

        for (ClusterNode node : cluster.nodes()) {
            try (BusMember member = BusMember.of(node.nats(), admin)) {
                Await.until("the bus to let its member in", HangLimit.DURATION, member::isConnected);
                Queue<String> heard = new ConcurrentLinkedQueue<>();
                member.subscribe(BusSubjects.logged(own), heard::add);
                replies.forEach(reply -> member.subscribe(reply, text -> answered.add(reply)));
                store(member, own, node.name(), heard);
                int expected = answered.size() + replies.size();

                replies.forEach(reply -> member.publishOnce(BusSubjects.written(own), reply, node.name()));

                Await.until("the stream to answer", HangLimit.DURATION, () -> answered.size() >= expected);
                store(member, own, "after " + node.name(), heard);
            }
        }

        assertThat(answered).allMatch(subject -> subject.startsWith("_R_."), "is reserved by the server");
    }

    private static void store(BusMember member, RoomId room, String text, Queue<String> heard) {
        Await.until("the receipt of " + text, HangLimit.DURATION, () -> {
            member.publishOnce(BusSubjects.written(room), "nowhere", text);
            return heard.contains(text);
        });
    }

    private static boolean noneIsDirect(Connection history) {
        try {
            return history.jetStreamManagement()
                    .getStreamNames(BusSubjects.ALL_WRITTEN)
                    .isEmpty();
        } catch (IOException | JetStreamApiException e) {
            return false;
        }
    }
}
