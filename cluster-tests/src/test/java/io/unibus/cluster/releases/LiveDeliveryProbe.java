package io.unibus.cluster.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.RawHistory;
import io.unibus.client.Rooms;
import io.unibus.cluster.AccountRequests;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.PeerWorkload;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Retries;
import io.unibus.cluster.SetbackException;
import io.unibus.cluster.Timeline;
import io.unibus.cluster.Workload;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomHint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.Polling;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks that stored messages and hints pass live from each node to each node. Its followers are plain NATS clients, one at each node,
 * because the library would hide a dead path: it fetches over HTTP what the bus has left out.
 */
final class LiveDeliveryProbe {
    /** The time after which the probe sends something new. The bus delivers at most once, so one loss proves nothing. */
    private static final Duration DELIVERY_LIMIT = Duration.ofSeconds(3);

    private static final Duration LOGIN_LIMIT = Duration.ofSeconds(10);
    private static final Polling POLLING = Polling.everyMillis(5);

    private final Cluster cluster;
    private final Identity owner;
    private final Identity member;
    private final RoomId ownStream;
    private final RoomId shared;
    private final Map<ClusterNode, BusMember> followers = new LinkedHashMap<>();
    /** The nodes whose followers have got a message with that text, or a hint for that room. */
    private final Map<String, Set<ClusterNode>> arrivals = new ConcurrentHashMap<>();

    private int sent;

    private LiveDeliveryProbe(Cluster cluster, Identity owner, Identity member, RoomId ownStream, RoomId shared) {
        this.cluster = cluster;
        this.owner = owner;
        this.member = member;
        this.ownStream = ownStream;
        this.shared = shared;
    }

    /** Creates the users and rooms of a probe, in a cluster that shares small histories. */
    static LiveDeliveryProbe beside(Workload workload, Random random) {
        Cluster cluster = workload.cluster();
        Identity owner = Identity.generate(Randoms.secure(random));
        Identity member = Identity.generate(Randoms.secure(random));
        workload.admit(List.of(owner, member));
        ClusterNode first = cluster.node(1);
        RoomId ownStream = invite(first, owner, member, PeerWorkload.KEPT);
        RoomId shared = invite(first, owner, member, PeerWorkload.SHARED);
        assertThat(Retries.value("a history", () -> RawHistory.isShared(first.client(owner), shared)))
                .as("the small history is shared")
                .isTrue();
        return new LiveDeliveryProbe(cluster, owner, member, ownStream, shared);
    }

    /** Invites a member to a new room through one node. */
    private static RoomId invite(ClusterNode node, Identity owner, Identity member, RoomPolicy policy) {
        Rooms rooms = new Rooms(node.client(owner), owner);
        return Retries.value("an invitation through " + node, () -> {
            RoomId room = rooms.create(Optional.empty(), policy).roomId();
            rooms.invite(room, member.endpoint(), MemberRole.MEMBER);
            return room;
        });
    }

    private void follow(ClusterNode node) {
        BusMember follower = Retries.value("the login of a follower at " + node, () -> logInFollower(node));
        followers.put(node, follower);
        Consumer<String> arrived = mark -> nodesWith(mark).add(node);
        follower.subscribe(BusSubjects.logged(ownStream), arrived);
        follower.subscribe(BusSubjects.logged(shared), arrived);
        follower.onMessage(
                BusSubjects.hints(member.endpoint()),
                hint -> Optional.ofNullable(hint.getHeaders())
                        .map(headers -> headers.getFirst(RoomHint.HEADER))
                        .flatMap(RoomHint::rooms)
                        .ifPresent(rooms -> rooms.stream().map(RoomId::value).forEach(arrived)));
    }

    private BusMember logInFollower(ClusterNode node) {
        BusMember follower = BusMember.pinnedTo(node, member, List.of(ownStream, shared));
        if (!POLLING.holdsWithin(LOGIN_LIMIT, follower::isConnected)) {
            follower.close();
            throw new SetbackException("it was not let in"); // jnats gives up if two logins meet a reload
        }
        return follower;
    }

    private Set<ClusterNode> nodesWith(String mark) {
        return arrivals.computeIfAbsent(mark, first -> ConcurrentHashMap.newKeySet());
    }

    /** Fails unless every path delivers. All nodes must be ready. */
    void requireAllPaths(String when) throws InterruptedException {
        try {
            cluster.nodes().forEach(this::follow);
            sendOnAllPaths(when);
        } finally {
            followers.values().forEach(BusMember::close);
            followers.clear();
        }
    }

    private void sendOnAllPaths(String when) throws InterruptedException {
        for (ClusterNode source : cluster.nodes()) {
            requireAtAll(
                    "the hint of an invitation through " + source + " " + when,
                    () -> invite(source, owner, member, RoomPolicy.DEFAULT).value());
            requireAtAll("a shared history's message from " + source + " " + when, () -> publish(source, shared));
            lead(source);
            for (ClusterNode sender : cluster.nodes()) {
                requireAtAll(
                        "a message from " + sender + " in a stream that " + source + " leads " + when,
                        () -> publish(sender, ownStream));
            }
        }
        Timeline.print("messages and hints pass live between all nodes " + when);
    }

    private String publish(ClusterNode node, RoomId room) {
        String text = "message-" + sent++;
        Objects.requireNonNull(followers.get(node)).publishOnce(BusSubjects.written(room), null, text);
        return text;
    }

    /** @param send sends something new, and returns its key in {@link #arrivals} */
    private void requireAtAll(String what, Supplier<String> send) {
        Retries.value(what, () -> {
            Set<ClusterNode> reached = nodesWith(send.get());
            if (!POLLING.holdsWithin(DELIVERY_LIMIT, () -> reached.size() == cluster.size())) {
                Timeline.print(what + " has reached only " + reached);
                throw new SetbackException("it reaches only " + reached);
            }
            return reached;
        });
    }

    /** Makes a node the leader of the history with its own stream, since the leader's server publishes the stored messages. */
    private void lead(ClusterNode node) {
        String stream = BusSubjects.historyStream(ownStream);
        byte[] preference =
                ("{\"placement\":{\"preferred\":\"" + node.name() + "\"}}").getBytes(StandardCharsets.UTF_8);
        Retries.value(
                node + " to lead " + stream,
                () -> AccountRequests.send(cluster, node, "HISTORY", history -> {
                    String leader = String.valueOf(history.jetStreamManagement()
                            .getStreamInfo(stream)
                            .getClusterInfo()
                            .getLeader());
                    if (!leader.equals(node.name())) {
                        history.request("$JS.API.STREAM.LEADER.STEPDOWN." + stream, preference, Duration.ofSeconds(2));
                        throw new SetbackException("its leader is " + leader);
                    }
                    return leader;
                }));
    }
}
