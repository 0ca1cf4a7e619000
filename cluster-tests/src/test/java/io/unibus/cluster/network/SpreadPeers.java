package io.unibus.cluster.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.call.CallRequest;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.PeerWorkload;
import io.unibus.cluster.QueueTraffic;
import io.unibus.cluster.Retries;
import io.unibus.cluster.SetbackException;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Peers with the client library that begin on each node of a secured cluster, and a further one on {@code /bus} of the first node.
 * Each has a service of its own for calls and for jobs. Closed by whoever made it.
 */
final class SpreadPeers implements AutoCloseable {
    private static final Duration CALL_LIMIT = Duration.ofSeconds(3);

    private final List<UnibusClient> clients = new ArrayList<>();
    private final List<BusRoom> rooms = new ArrayList<>();
    private final Queue<String> runs = new ConcurrentLinkedQueue<>();
    private final List<String> done = new ArrayList<>();

    private SpreadPeers() {}

    static SpreadPeers on(Cluster cluster, Identity user) {
        SpreadPeers peers = new SpreadPeers();
        try {
            cluster.nodes()
                    .forEach(node ->
                            peers.clients.add(at(node, user).onlyNatsPort().connect()));
            peers.clients.add(at(cluster.node(1), user).onlyWebSocket().connect());
            peers.serve();
            return peers;
        } catch (RuntimeException | AssertionError e) {
            peers.close();
            throw e;
        }
    }

    private static UnibusClientBuilder at(ClusterNode node, Identity user) {
        return UnibusClient.builder(node.url())
                .trust(node.trust().orElseThrow())
                .identity(user)
                .stateless();
    }

    private void serve() {
        RoomId id = Retries.value("a queue", () -> clients.get(0).createRoom(Optional.empty(), QueueTraffic.POLICY))
                .id();
        for (UnibusClient client : clients) {
            String service = service(rooms.size());
            BusRoom room = PeerWorkload.awaitRoom(client, id, System.nanoTime());
            room.serve(service, call -> call.reply(service));
            room.jobs().work(service, job -> {
                runs.add(job.text());
                job.reply(service);
            });
            rooms.add(room);
        }
    }

    private static String service(int peer) {
        return "peer-" + peer;
    }

    /** Waits until each peer has got a job done by the next, and then reaches all others in one round of calls. */
    Duration awaitWork() {
        long begin = System.nanoTime();
        for (int peer = 0; peer < rooms.size(); peer++) {
            BusRoom room = rooms.get(peer);
            String service = service((peer + 1) % rooms.size());
            String key = "job-" + done.size();
            JobRequest request = JobRequest.to(service).text(key).key(key);
            JobHandle job =
                    Retries.value(key + " to be accepted", () -> room.jobs().submit(request));
            assertThat(job.await(PeerWorkload.LIMIT).text()).isEqualTo(service);
            done.add(key);
        }
        Retries.value("calls between all peers", this::callAll);
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    private boolean callAll() {
        for (int caller = 0; caller < rooms.size(); caller++) {
            for (int callee = 0; callee < rooms.size(); callee++) {
                if (caller != callee) {
                    call(caller, callee);
                }
            }
        }
        return true;
    }

    private void call(int caller, int callee) {
        try {
            CallRequest request = CallRequest.to(service(callee)).timeout(CALL_LIMIT);
            assertThat(rooms.get(caller).request(request).text()).isEqualTo(service(callee));
        } catch (CallException e) {
            throw new SetbackException("the call of peer " + caller + " to peer " + callee, e);
        }
    }

    /** Requires that the two peers of the first node reach each other at once. */
    void requireCallsWithinFirstNode() {
        call(0, rooms.size() - 1);
        call(rooms.size() - 1, 0);
    }

    /** Requires that a submission does not report a success, as it must not without a majority. */
    void requireNoJobAccepted() {
        assertThatThrownBy(
                        () -> rooms.get(0).jobs().submit(JobRequest.to("nobody").text("in vain")))
                .isInstanceOf(ClientException.class);
    }

    void requireEachJobRanOnce() {
        assertThat(runs).containsExactlyInAnyOrderElementsOf(done);
    }

    @Override
    public void close() {
        clients.forEach(UnibusClient::close);
    }
}
