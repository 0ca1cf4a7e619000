package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobRecord;
import io.unibus.protocol.message.JobRecordCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests single faults of jobs in simulated time. Alice submits. */
final class JobPromisesTest {
    private static final Duration MOMENT = Duration.ofSeconds(3);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final JobRequest JOB = JobRequest.to("work");

    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedThreads threads = world.time.useThreads();
    private final SimulatedRoom room = world.addRoom(SimulatedWorld.withHistory(true));
    private final SimulatedPeer alice = world.alice;
    private final SimulatedPeer bob = world.bob;
    private final SimulatedPeer carol = world.carol;
    private final List<String> runs = new ArrayList<>();

    @BeforeEach
    void start() {
        world.start(world.peers);
    }

    @AfterEach
    void close() {
        assertThat(world.peers).flatMap(peer -> peer.faults).isEmpty();
        threads.close();
    }

    private JobQueue jobs(SimulatedPeer peer) {
        return peer.in(room).jobs();
    }

    private void work(SimulatedPeer peer, Duration length) {
        work(peer, ServiceOffer.named("work"), length);
    }

    private void work(SimulatedPeer peer, ServiceOffer offer, Duration length) {
        SimulatedProcess process = peer.process();
        jobs(peer).work(offer, job -> {
            runs.add(peer.name + " " + job.attempt());
            try {
                process.await(() -> false, length);
            } catch (ClientClosedException e) {
                runs.add(peer.name + " interrupted " + job.isCancelled());
                throw e;
            }
            job.reply(job.type(), job.bytes());
        });
        world.time.pass(MOMENT);
    }

    private void awaitFirstRun() {
        assertThat(world.time.passUntil(() -> !runs.isEmpty(), MOMENT)).isTrue();
    }

    private static void assertFails(String code, JobHandle job, Duration limit) {
        assertThatThrownBy(() -> job.await(limit))
                .isInstanceOfSatisfying(
                        CallException.class, error -> assertThat(error.code()).isEqualTo(code));
    }

    @Test
    void aHandlerOutlastsItsLeaseThroughRekeysWhileHandlersOfMessagesAreBusy() {
        work(bob, Duration.ofMinutes(4));
        JobHandle job = jobs(alice).submit(JOB.text("long"));
        world.peers.forEach(peer -> peer.process().keepBusy(Duration.ofHours(1)));
        awaitFirstRun();
        work(carol, Duration.ZERO);
        world.rekey(room);
        world.time.after(Duration.ofMinutes(2), () -> world.rekey(room));

        assertThat(job.await(LONG).text()).isEqualTo("long");
        assertThat(runs).containsExactly("bob 1");
    }

    @Test
    void aLargeJobIsDownloadedOnceHoweverLongThatTakes() {
        String id = jobs(alice).submit(JOB.text("x".repeat(50_000))).id();
        world.time.pass(MOMENT);
        List<Integer> downloads = new ArrayList<>();
        world.node.onPage = length -> {
            if (length > 0) {
                downloads.add(length);
                world.time.pass(Duration.ofSeconds(70));
            }
        };

        assertFails(CallException.DEADLINE, jobs(bob).find(id).orElseThrow(), LONG);
        assertThat(downloads).hasSize(1);
    }

    @Test
    void aWorkerThatCannotRenewIsInterruptedBeforeAnotherBegins() {
        work(bob, Duration.ofHours(1));
        JobHandle job = jobs(alice).submit(JOB);
        awaitFirstRun();
        work(carol, Duration.ZERO);

        bob.network.storageLoss = 1;

        assertThat(job.await(LONG).worker()).isEqualTo(carol.endpoint());
        assertThat(runs).containsExactly("bob 1", "bob interrupted true", "carol 2");
    }

    @Test
    void aJobThatKillsEachWorkerFailsAlthoughNoneIsLeft() {
        JobHandle job = jobs(alice).submit(JOB.attempts(2));
        for (SimulatedPeer worker : List.of(bob, carol)) {
            int before = runs.size();
            work(worker, Duration.ofHours(1));
            assertThat(world.time.passUntil(() -> runs.size() > before, LONG)).isTrue();
            worker.kill();
        }

        assertFails(CallException.ABANDONED, job, LONG);
        world.start(List.of(bob));
        assertThat(jobs(bob).list()).containsExactly(job.info());
        assertThat(runs).containsExactly("bob 1", "carol 2");
    }

    @Test
    void aMemberWithTheSessionOfAnotherNeitherDisplacesNorChangesItsJob() {
        List.of(alice, carol).forEach(SimulatedPeer::stop);
        carol.imitate(alice);
        world.start(List.of(alice, carol));

        JobHandle planted = jobs(carol).submit(JOB.text("planted"));
        world.time.pass(LONG); // the history forgets the frame's id on the bus, which Alice will draw too
        JobHandle honest = jobs(alice).submit(JOB.text("honest"));
        work(bob, Duration.ZERO);

        List<SimulatedPeer.Delivery> messages = bob.reader(room.id()).deliveries();
        assertThat(messages.get(0).message().id())
                .isEqualTo(messages.get(1).message().id());
        assertThat(honest.await(LONG).text()).isEqualTo("honest");
        assertThat(planted.await(LONG).text()).isEqualTo("planted");
        assertThat(jobs(bob).list()).extracting(JobInfo::submitter).containsExactly(carol.endpoint(), alice.endpoint());
    }

    /** With one attempt, a claim would end the job as abandoned. With two, it would run the job again. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aResultThatWaitedForTheEndOfAnOutageCountsAlthoughOthersAreBackFirst(int attempts) {
        work(bob, Duration.ofSeconds(10));
        JobHandle job = jobs(alice).submit(JOB.attempts(attempts));
        CompletableFuture<JobResult> waiting = job.result();
        awaitFirstRun();
        work(carol, Duration.ZERO);

        world.peers.forEach(this::isolate);
        world.time.pass(Duration.ofMinutes(2));
        List.of(alice, carol).forEach(peer -> peer.network.heal());
        world.time.pass(Duration.ofSeconds(30));
        bob.network.heal();

        assertThat(job.await(LONG).worker()).isEqualTo(bob.endpoint());
        assertThat(waiting).isNotCompletedExceptionally();
        assertThat(runs).containsExactly("bob 1");
    }

    @Test
    void aWorkerThatBeginsDuringAnOutageTakesOverOneLeaseAfterIt() {
        work(bob, Duration.ofHours(1));
        JobHandle job = jobs(alice).submit(JOB);
        world.time.pass(MOMENT);
        bob.kill();
        isolate(carol);
        work(carol, Duration.ZERO);
        world.time.pass(Duration.ofMinutes(2));

        carol.network.heal();

        assertFails(CallException.DEADLINE, job, Duration.ofSeconds(59));
        assertThat(job.await(Duration.ofSeconds(30)).worker()).isEqualTo(carol.endpoint());
    }

    private void isolate(SimulatedPeer peer) {
        peer.network.reachesBus = false;
        world.cut(peer);
        world.time.pass(Duration.ofMillis(20));
    }

    @Test
    void aWaitEndsWithoutItsJobUntilThatExpires() {
        JobHandle job = jobs(alice).submit(JOB);
        assertFails(CallException.DEADLINE, job, LONG);

        room.history().trimTo(0);

        assertFails(CallException.EXPIRED, job, LONG);
        assertThat(job.info().state()).isEqualTo(JobInfo.State.EXPIRED);
        assertThat(jobs(alice).list()).isEmpty();
    }

    @Test
    void aRestoreTakesBackWhatCameAfterItsCopy() {
        JobHandle kept = jobs(alice).submit(JOB.text("kept"));
        room.history().copy();
        JobHandle lost = jobs(alice).submit(JOB.text("lost"));
        work(bob, Duration.ofSeconds(30));

        world.restore(room);

        assertFails(CallException.EXPIRED, lost, LONG);
        assertThat(kept.await(LONG).text()).isEqualTo("kept");
        assertThat(jobs(carol).list()).containsExactly(kept.info());
    }

    @Test
    void contentsAndResultsThatLeftTheMemoryAreReadAgain() {
        List<JobHandle> all = new ArrayList<>();
        for (byte number = 0; number < 11; number++) {
            byte[] content = new byte[JobRequest.MAX_BYTES];
            content[0] = number;
            all.add(jobs(alice).submit(JOB.bytes(MessageType.BYTES, content)));
        }
        work(bob, ServiceOffer.named("work").concurrency(1), Duration.ZERO);

        assertThat(all.get(10).await(LONG).bytes()[0]).isEqualTo((byte) 10);
        assertThat(all.get(0).await(Duration.ZERO).bytes())
                .hasSize(JobRequest.MAX_BYTES)
                .startsWith(0);
    }

    @Test
    void idleWorkersShareJobsAndWasteNoClaim() {
        work(bob, Duration.ZERO);
        work(carol, Duration.ZERO);

        List<JobResult> results = IntStream.range(0, 20)
                .mapToObj(number -> jobs(alice).submit(JOB).await(LONG))
                .toList();

        assertThat(results).extracting(JobResult::worker).contains(bob.endpoint(), carol.endpoint());
        assertThat(alice.texts(room)).hasSizeBetween(3 * 20 - 1, 3 * 20);
    }

    @Test
    void anIdleWorkerDoesNotWaitForAFullOne() {
        work(bob, ServiceOffer.named("work").concurrency(1), Duration.ofHours(1));
        jobs(alice).submit(JOB);
        world.time.pass(MOMENT);
        work(carol, Duration.ZERO);

        for (int number = 0; number < 20; number++) {
            assertThat(jobs(alice).submit(JOB).await(Duration.ofMillis(190)).worker())
                    .isEqualTo(carol.endpoint());
        }
    }

    @Test
    void aBacklogThatLeftTheMemoryIsDownloadedOnceMoreAndNotForEachJob() {
        int count = 40;
        byte[] content = new byte[1_000];
        for (int ticket = 0; ticket < count; ticket++) {
            FrameMessage record = JobRecordCodec.encode(
                    new JobRecord.Job(ticket, "work", LONG, 1, Optional.empty(), MessageType.BYTES, content));
            var unused = alice.in(room).publish(record.type(), record.bytes());
        }
        world.time.pass(MOMENT);
        for (int number = 0; number < 10; number++) {
            jobs(alice).submit(JobRequest.to("other").bytes(MessageType.BYTES, new byte[JobRequest.MAX_BYTES]));
        }
        world.time.pass(MOMENT);
        AtomicInteger downloaded = new AtomicInteger();
        world.node.onPage = length -> {
            downloaded.addAndGet(length);
            world.time.pass(Duration.ofMillis(10));
        };

        work(alice, Duration.ZERO);

        assertThat(runs).hasSize(count);
        assertThat(downloaded).hasValueBetween(count * content.length, 2 * count * content.length);
    }

    @Test
    void theOptionsOfAQueueAreRefusedBeforeAnythingIsStored() {
        List<JobRequest> requests = List.of(
                JOB.delay(LONG),
                JOB.at(Instant.EPOCH),
                JOB.priority(-1),
                JOB.group("g"),
                JOB.timeLimit(LONG),
                JOB.backoff(LONG),
                JOB.header("a", "b"));

        requests.forEach(request -> assertNeedsQueue(() -> jobs(alice).submit(request)));
        assertNeedsQueue(() -> work(bob, ServiceOffer.named("work").rateLimit(1, LONG), Duration.ZERO));

        assertThat(jobs(alice).list()).isEmpty();
    }

    private static void assertNeedsQueue(Runnable use) {
        assertThatThrownBy(use::run)
                .hasMessageContaining("--queue")
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        problem ->
                                assertThat(problem.hasCode("room-not-a-queue")).isTrue());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aChosenFailureEndsTheJobWithItsCode(boolean isPermanent) {
        jobs(bob).work("work", job -> {
            throw isPermanent
                    ? JobFailureException.permanent("busy", "why")
                    : JobFailureException.retryAfter(MOMENT, "busy", "why");
        });
        JobHandle job = jobs(alice).submit(JOB);

        assertFails("busy", job, LONG);
        assertThatThrownBy(() -> job.await(LONG)).hasMessage("why");
        assertThat(job.info().attempts()).isEqualTo(1);
    }

    @Test
    void onlyALaterSubmissionOfAKeyIsADuplicate() {
        JobHandle first = jobs(alice).submit(JOB.key("k"));
        JobHandle second = jobs(alice).submit(JOB.key("k"));
        JobHandle found = jobs(alice).find(first.id()).orElseThrow();

        assertThat(second.id()).isEqualTo(first.id());
        assertThat(List.of(first, second, found))
                .extracting(JobHandle::isDuplicate)
                .containsExactly(false, true, false);
    }

    @Test
    void aClosingWorkerFinishesItsJobAndTakesNoOther() {
        work(bob, ServiceOffer.named("work").concurrency(1), Duration.ofSeconds(2));
        JobHandle first = jobs(alice).submit(JOB);
        JobHandle second = jobs(alice).submit(JOB);
        assertThat(world.time.passUntil(() -> !runs.isEmpty(), MOMENT)).isTrue();
        CompletableFuture<JobResult> waiting =
                jobs(bob).find(second.id()).orElseThrow().result();

        bob.stop();

        assertThat(first.await(MOMENT).attempt()).isEqualTo(1);
        assertThat(jobs(alice).list()).extracting(JobInfo::attempts).containsExactly(1, 0);
        assertThatThrownBy(() -> waiting.getNow(null)).hasCauseInstanceOf(ClientClosedException.class);
    }
}
