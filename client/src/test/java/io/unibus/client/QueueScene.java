package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A queue in simulated time whose three members are started. Closed by the test, which fails if a client had a fault. */
public final class QueueScene implements AutoCloseable {
    public static final Duration MOMENT = Duration.ofSeconds(3);

    /** The time after which a run that waits has parked. */
    public static final Duration PARKED = MOMENT.plusSeconds(5);

    public static final Duration LONG = Duration.ofMinutes(10);
    public static final Duration MAX_AGE = Duration.ofMinutes(20);
    public static final JobRequest JOB = JobRequest.to("work").lease(Duration.ofSeconds(30));

    public final SimulatedWorld world = new SimulatedWorld(1);
    public final SimulatedRoom room;
    public final SimulatedQueue storage;

    /** The beginnings and the interruptions of the handlers that take their time. */
    public final List<String> runs = new ArrayList<>();

    private final SimulatedThreads threads = world.time.useThreads();

    public QueueScene() {
        this(HistoryPolicy.LEAST_BYTES);
    }

    public QueueScene(long bytes) {
        room = world.addRoom(RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(MAX_AGE, bytes)));
        storage = world.node.queue(room);
        world.start(world.peers);
    }

    public JobQueue jobs(SimulatedPeer peer) {
        return peer.in(room).jobs();
    }

    /** Submits a job as Alice. */
    public JobHandle submit(JobRequest request) {
        return jobs(world.alice).submit(request);
    }

    /** Starts a worker that echoes each job after some time. */
    public void work(SimulatedPeer peer, Duration length) {
        SimulatedProcess process = peer.process();
        work(peer, job -> {
            runs.add(peer.name + " " + job.attempt());
            try {
                process.await(() -> false, length);
            } catch (ClientClosedException e) {
                runs.add(peer.name + " "
                        + job.cancellation().orElseThrow(() -> e).code());
                throw e;
            }
            job.reply(job.type(), job.bytes());
        });
    }

    public void work(SimulatedPeer peer, JobHandler handler) {
        jobs(peer).work("work", handler);
        world.time.pass(MOMENT);
    }

    public SimulatedPeer started(SimulatedPeer peer) {
        world.start(List.of(peer));
        return peer;
    }

    public void isolate(SimulatedPeer peer) {
        peer.network.reachesBus = false;
        peer.network.requestFailure = 1;
        world.cut(peer);
    }

    /** Waits for the next checkpoint, and trims the log up to it. */
    public void trim() {
        long end = room.history().last();
        assertThat(world.time.passUntil(
                        () -> storage.checkpoints().stream().anyMatch(one -> one.position() >= end), LONG))
                .isTrue();
        storage.trim(0);
    }

    public static void assertFails(String code, JobHandle job) {
        assertThatThrownBy(() -> job.await(LONG))
                .isInstanceOfSatisfying(
                        CallException.class, error -> assertThat(error.code()).isEqualTo(code));
    }

    @Override
    public void close() {
        try (threads) {
            assertThat(world.peers).flatMap(peer -> peer.faults).isEmpty();
        }
    }
}
