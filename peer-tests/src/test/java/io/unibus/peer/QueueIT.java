package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.BusRoom;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSleepException;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OutputPart;
import io.unibus.client.job.QueueStats;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a queue between real clients when it is full, large, trimmed or rekeyed. */
final class QueueIT {
    @RegisterExtension
    final TestBus bus = new TestBus();

    private final UnibusClient alice = connect("alice");

    private UnibusClient connect(String name) {
        return bus.connect(name, UnibusClientBuilder::stateless);
    }

    private BusRoom queueOf(int mebibytes) {
        return alice.createRoom(
                Optional.empty(),
                RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), (long) mebibytes << 20)));
    }

    private JobQueue invite(BusRoom room, String name) {
        room.invite(bus.profile(name).identity().endpoint(), name);
        return connect(name).room(room.id()).jobs();
    }

    private JobQueue invite(BusRoom room, String name, String rights) {
        room.invite(bus.profile(name).identity().endpoint(), Optional.empty(), MemberRights.parse(rights));
        return connect(name).room(room.id()).jobs();
    }

    private static List<JobRequest> jobsOf(int count, int bytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> JobRequest.to("first-word").text(i + " " + "x".repeat(bytes)))
                .toList();
    }

    private static void firstWord(IncomingJob job) {
        job.reply(job.text().substring(0, job.text().indexOf(' ')));
    }

    private static void assertAllDone(List<JobHandle> jobs) {
        for (int i = 0; i < jobs.size(); i++) {
            assertThat(jobs.get(i).await(HangLimit.DURATION).text()).isEqualTo(Integer.toString(i));
        }
    }

    @Test
    void aFullQueueRefusesJobsAndDoesThoseThatItAccepted() {
        BusRoom room = queueOf(4);
        BulkSubmitException full =
                assertThrows(BulkSubmitException.class, () -> room.jobs().submitAll(jobsOf(30, 200_000)));
        assertThat(full.reason())
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo("queue-full"));
        assertThat(full.accepted()).hasSize(15);

        invite(room, "bob").work("first-word", QueueIT::firstWord);

        assertAllDone(full.accepted());
        assertAllDone(room.jobs().submitAll(jobsOf(15, 200_000)));
    }

    @Test
    void membersWithFewRightsEmitAndFollowOutput() {
        BusRoom room = queueOf(1);
        CountDownLatch seen = new CountDownLatch(1);
        invite(room, "bob", "read,serve:talk").work("talk", job -> {
            job.emit("first");
            if (seen.await(HangLimit.SECONDS, TimeUnit.SECONDS)) {
                job.emit("second");
            }
        });
        JobQueue reader = invite(room, "dave", "read");
        JobHandle job = invite(room, "carol", "read,call:talk").submit("talk", "");
        try (LiveOutput own = job.output();
                LiveOutput other = reader.find(job.id()).orElseThrow().output()) {
            assertThat(List.of(own, other))
                    .allSatisfy(
                            output -> assertThat(output.next(HangLimit.DURATION).map(OutputPart::text))
                                    .contains("first"));
            room.rekey();
            seen.countDown();
            for (LiveOutput output : List.of(own, other)) {
                assertThat(output.next(HangLimit.DURATION).map(OutputPart::text))
                        .contains("second");
                assertThat(output.next(HangLimit.DURATION)).isEmpty();
            }
        }
    }

    @Test
    void aResultInAFileOutlivesTheLog() {
        BusRoom room = queueOf(1);
        invite(room, "bob").work("zeros", job -> job.reply(MessageType.BYTES, new byte[Integer.parseInt(job.text())]));
        JobHandle small = room.jobs().submit("zeros", "1");
        JobHandle large = room.jobs().submit("zeros", "1000000");
        Endpoint worker = large.await(HangLimit.DURATION).worker();
        for (int i = 0; i < 14; i++) {
            room.jobs().submit("zeros", "800000").await(HangLimit.DURATION);
        }

        JobQueue later = invite(room, "carol");
        assertThat(later.find(small.id())
                        .orElseThrow()
                        .await(HangLimit.DURATION)
                        .bytes())
                .hasSize(1);
        JobHandle found = later.find(large.id().substring(0, 12)).orElseThrow();
        assertThat(found.info().service()).isEqualTo("zeros");
        assertThat(found.info().submitter()).isEqualTo(alice.endpoint());
        assertThat(found.await(HangLimit.DURATION).worker()).isEqualTo(worker);
        assertThat(later.find(large.id())
                        .orElseThrow()
                        .await(HangLimit.DURATION)
                        .bytes())
                .hasSize(1_000_000);
    }

    @Test
    void aWaitingJobOutlivesLargeResultsARekeyAndARestart() {
        BusRoom room = queueOf(1);
        JobRequest early = JobRequest.to("large").key("early");
        JobHandle waiting = room.jobs().submit("first-word", "0 waits");
        invite(room, "bob").work("large", job -> job.reply(MessageType.BYTES, new byte[800_000]));
        room.jobs().submit(early).await(HangLimit.DURATION);
        for (int i = 0; i < 40; i++) {
            assertThat(room.jobs().submit("large", "").await(HangLimit.DURATION).bytes())
                    .hasSize(800_000);
        }
        room.remove(bus.profile("bob").identity().endpoint());
        bus.restart();

        invite(room, "carol").work("first-word", QueueIT::firstWord);

        assertAllDone(List.of(waiting));
        JobHandle again = connect("alice").room(room.id()).jobs().submit(early);
        assertThat(again.isDuplicate()).isTrue();
        assertThat(again.await(HangLimit.DURATION).bytes()).hasSize(800_000);
    }

    @Test
    void aBacklogBeyondTheCacheIsDoneAndItsResultsAreFoundLater() {
        BusRoom room = queueOf(64);
        int count = FullTier.size(400, 12_000);
        List<JobHandle> jobs = room.jobs().submitAll(jobsOf(count, 12_000_000 / count));
        AtomicInteger runs = new AtomicInteger();
        for (String worker : List.of("bob", "carol")) {
            invite(room, worker).work("first-word", job -> {
                runs.incrementAndGet();
                firstWord(job);
            });
        }
        assertAllDone(jobs);
        assertThat(runs).hasValue(jobs.size());

        JobQueue later = invite(room, "dave");
        assertThat(later.list()).isEmpty();
        assertThat(later.stats().services())
                .extracting(QueueStats.ServiceStats::doneTotal)
                .containsExactly((long) count);
        assertThat(later.find(jobs.get(7).id().substring(0, 16))
                        .orElseThrow()
                        .await(HangLimit.DURATION)
                        .text())
                .isEqualTo("7");
        assertThat(later.list(Set.of(JobPhase.DONE), 20_000)).hasSize(count);
        assertThat(later.find("0".repeat(32))).isEmpty();
    }

    @Test
    void aHandlerThatBlocksAfterItsSleepIsInterrupted() {
        JobQueue jobs = queueOf(1).jobs();
        jobs.work(ServiceOffer.named("nap").concurrency(1), job -> {
            try {
                job.sleep("nap", Duration.ofSeconds(2));
            } catch (JobSleepException e) {
                new CountDownLatch(1).await();
            }
        });

        assertThat(jobs.submit("nap", "").await(HangLimit.DURATION).attempt()).isEqualTo(1);
    }

    @Test
    void messagesAloneDoNotFillTheLog() {
        BusRoom room = queueOf(1);
        for (int i = 0; i < 25; i++) {
            assertThat(room.publish(MessageType.BYTES, new byte[800_000])).succeedsWithin(HangLimit.DURATION);
        }
    }
}
