package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.LossyClient;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.OutgoingCall;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.JavaCommand;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Workers;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Handle;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Requests and streams cross three nodes while frames are lost and repeated, the key changes, and workers and a node are killed. */
@Tag("alone")
final class CallFaultsIT {
    private static final int WORKERS = 4;
    private static final double LOSS = 0.02;
    private static final int LARGE_PART = 64 << 10;
    private static final int PARTS_OF_WINDOW = 16;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Identity owner = Identity.generate(Randoms.secure(random));
    private final List<LossyClient> clients = new ArrayList<>();
    private final List<Process> workers = new ArrayList<>();
    private final Workers threads = new Workers();

    @AfterEach
    void end() throws InterruptedException {
        threads.close();
        clients.forEach(LossyClient::close);
        for (Process worker : workers) {
            kill(worker);
        }
    }

    @Test
    void requestsEndTruthfullyAndStreamsStayWhole() throws Exception {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        cluster.addAdmin(owner.endpoint());
        cluster.awaitReplicas(3);
        BusRoom room = connect(cluster.node(2)).createRoom();
        startWorkers(cluster, room);
        List<BusRoom> senders = List.of(connect(cluster.node(1)).room(room.id()), room);
        List<BusRoom> callers = List.of(
                connect(cluster.node(1)).room(room.id()),
                connect(cluster.node(3)).room(room.id()));
        AtomicInteger flooded = serveFlood(senders.get(0));
        OutgoingCall paused = callers.get(1).stream("flood", "");
        StreamLoad streams = new StreamLoad(senders, callers, threads);
        RequestLoad requests = new RequestLoad(callers, threads);

        int receivedAtKill = causeFaults(cluster.node(1), room, requests, streams);
        threads.awaitEnd(HangLimit.DURATION);

        assertThat(flooded).as("the parts sent to a reader that takes none").hasValue(PARTS_OF_WINDOW);
        assertThat(paused.bytes()).hasSize(3 * PARTS_OF_WINDOW * LARGE_PART);
        assertThat(clients.subList(1, 3)).as("the clients of the killed node").allMatch(client -> client.links() > 1);
        int lost = clients.stream().mapToInt(LossyClient::lost).sum();
        int repeated = clients.stream().mapToInt(LossyClient::repeated).sum();
        assertThat(Math.min(lost, repeated)).isPositive();
        System.out.println("CallFaultsIT: requests " + requests.judge(Files.readAllLines(runs())) + "; "
                + streams.received() + " parts, " + receivedAtKill + " of them before the node's death; " + lost
                + " frames lost, " + repeated + " repeated");
    }

    /** Causes each fault while both loads flow, and returns the number of parts that had arrived when the node was killed. */
    private int causeFaults(ClusterNode victim, BusRoom room, RequestLoad requests, StreamLoad streams)
            throws InterruptedException {
        streams.allow(400);
        streams.awaitSent(100);
        requests.allow(400);
        room.rekey();
        requests.awaitEnded(150);
        kill(workers.get(1));
        requests.awaitEnded(350);
        streams.awaitSent(400);

        streams.allow(StreamLoad.PARTS - 1);
        requests.allow(700);
        streams.awaitSent(450);
        int received = streams.received();
        victim.killHost();
        streams.allow(StreamLoad.PARTS);

        requests.allow(RequestLoad.REQUESTS);
        requests.awaitEnded(800);
        kill(workers.get(2));
        return received;
    }

    private UnibusClient connect(ClusterNode node) {
        awaitKnown(node, owner);
        LossyClient lossy = new LossyClient(node.url(), owner, LOSS, random.nextLong());
        clients.add(lossy);
        return lossy.client();
    }

    private static void awaitKnown(ClusterNode node, Identity identity) {
        Await.until("a user to be known at " + node, HangLimit.DURATION, () -> {
            try {
                ControlPlaneClient.of(node.url(), identity).roomsOf(identity.endpoint());
                return true;
            } catch (ProblemException e) {
                return false;
            }
        });
    }

    private void startWorkers(Cluster cluster, BusRoom room) throws IOException {
        Path seed = scenario.directory("worker.seed");
        Identity identity = Identity.create(seed);
        ControlPlaneClient.of(cluster.node(2).url(), owner)
                .addUser(new AddUserRequest(identity.endpoint(), new Handle("worker"), UserRole.MEMBER));
        room.invite(identity.endpoint());
        Files.createFile(runs());
        for (int i = 0; i < WORKERS; i++) {
            ClusterNode node = cluster.node(1 + i % cluster.size());
            awaitKnown(node, identity);
            workers.add(new ProcessBuilder(JavaCommand.of(
                            CallWorker.class,
                            node.url().toString(),
                            seed.toString(),
                            room.id().value(),
                            runs().toString()))
                    .redirectErrorStream(true)
                    .redirectOutput(scenario.directory("worker-" + i + ".out").toFile())
                    .start());
        }
        Await.until(
                "the workers to serve",
                HangLimit.DURATION,
                () -> room.present().stream()
                                .filter(one -> !one.services().isEmpty())
                                .count()
                        == WORKERS);
    }

    /** Offers a stream of three windows, and returns the number of parts that it has sent. */
    private static AtomicInteger serveFlood(BusRoom sender) {
        AtomicInteger sent = new AtomicInteger();
        sender.serve("flood", call -> {
            do {
                call.send(MessageType.BYTES, new byte[LARGE_PART]);
            } while (sent.incrementAndGet() < 3 * PARTS_OF_WINDOW);
        });
        return sent;
    }

    private static void kill(Process worker) throws InterruptedException {
        assertThat(worker.destroyForcibly().waitFor(HangLimit.SECONDS, TimeUnit.SECONDS))
                .isTrue();
    }

    private Path runs() {
        return scenario.directory("runs");
    }
}
