package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.SharedValue;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests children, signals and values between real clients, at their limits. */
final class FlowsIT {
    private static final int MANY = FullTier.size(500, 10_000);

    @RegisterExtension
    final TestBus bus = new TestBus();

    private final UnibusClient alice = bus.connect("alice", UnibusClientBuilder::stateless);

    private BusRoom queueOf(int mebibytes) {
        return alice.createRoom(
                Optional.empty(),
                RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), (long) mebibytes << 20)));
    }

    private JobQueue invite(BusRoom room, String name) {
        room.invite(bus.profile(name).identity().endpoint(), name);
        return bus.connect(name, UnibusClientBuilder::stateless).room(room.id()).jobs();
    }

    @ParameterizedTest
    @CsvSource({"1, 300000, 2, 300000", "2, 300000, 1000, 1", "128, 0, 16, 400000"})
    void parentsGetAllResultsAlsoBeyondTheSizeOfTheirQueue(int mebibytes, int padding, int children, int bytes) {
        BusRoom room = queueOf(mebibytes);
        List<JobHandle> parents = room.jobs()
                .submitAll(Collections.nCopies(
                        padding == 0 ? 1 : 5 * mebibytes / 2,
                        JobRequest.to("parent").text(" ".repeat(padding)).attempts(1)));
        List<String> texts = IntStream.range(0, children)
                .mapToObj(i -> i + " ".repeat(bytes))
                .toList();
        JobQueue worker = invite(room, "bob");

        worker.work("echo", job -> job.reply(job.text()));
        worker.work("parent", job -> {
            List<ChildJob> all = job.spawnAll(
                    "part",
                    texts.stream().map(JobRequest.to("echo").attempts(1)::text).toList());
            job.reply(String.valueOf(
                    job.join(all).stream().map(JobResult::text).toList().equals(texts)));
        });

        parents.forEach(
                parent -> assertThat(parent.await(HangLimit.DURATION).text()).isEqualTo("true"));
    }

    @Test
    void defaultQueueHoldsManyValuesForALaterMember() throws Exception {
        BusRoom room = queueOf(64);
        String text = "x".repeat(1_024);
        ExecutorService writers = Executors.newFixedThreadPool(8);
        try {
            for (Future<Long> put : writers.invokeAll(IntStream.range(0, MANY)
                    .<Callable<Long>>mapToObj(i -> () -> room.values().put("memory/" + i, text))
                    .toList())) {
                assertThat(put.get()).isPositive();
            }
        } finally {
            writers.shutdownNow();
        }
        bus.restart();

        JobQueue later = invite(room, "bob");

        assertThat(later.values().list("memory/")).hasSize(MANY);
        assertThat(later.values().get("memory/0").map(SharedValue::text)).contains(text);
        assertThat(later.stats().fullness() * 10_000 / MANY)
                .as("the share of 10,000 values")
                .isBetween(0.2, 0.35);
    }

    @Test
    void manyJobsWaitWithoutAFrame() throws InterruptedException {
        BusRoom room = queueOf(64);
        List<JobHandle> jobs = room.jobs()
                .submitAll(Collections.nCopies(MANY, JobRequest.to("ask").lease(Duration.ofSeconds(3))));
        invite(room, "bob").work("ask", job -> job.reply(job.waitForSignal("go").text()));
        Polling.everyMillis(200)
                .await("all waits", () -> room.jobs().stats().services().get(0).delayed() == MANY);
        long before = room.publish("before").join().position().orElseThrow();

        Thread.sleep(4_000); // more than a lease

        assertThat(room.publish("after").join().position().orElseThrow()).isEqualTo(before + 1);
        jobs.get(7).signal("go", "now");
        assertThat(jobs.get(7).await(HangLimit.DURATION).text()).isEqualTo("now");
    }

    @Test
    void salvageCopiesValuesAndWaitingParentsButNoChildren() {
        BusRoom old = queueOf(1);
        old.values().put("setting", "kept");
        old.jobs().work("parent", job -> job.join(List.of(job.spawn("one", JobRequest.to("nobody")))));
        JobHandle parent = old.jobs().submit("parent", "");
        Polling.everyMillis(20)
                .await("the join", () -> parent.details().waitsFor().isPresent());
        JobQueue target = queueOf(1).jobs();

        Map<String, JobHandle> copies = old.salvageJobs().copyTo(target);

        assertThat(copies).containsOnlyKeys(parent.id());
        assertThat(target.list(Set.of(JobPhase.WAITING), 2)).hasSize(1);
        assertThat(target.values().get("setting").map(SharedValue::text)).contains("kept");
    }
}
