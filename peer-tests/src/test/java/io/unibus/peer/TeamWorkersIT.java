package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.ProblemException;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests tenants, ticks, signals and large families between real clients. */
final class TeamWorkersIT {
    @RegisterExtension
    static final TestBus bus = new TestBus();

    @Test
    void familyKeepsItsTenantAndItsLimitOverTwoWorkers() {
        List<BusRoom> rooms = bus.queue("tenants", "alice", "bob");
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        JobRequest child = JobRequest.to("work").text("child");
        for (BusRoom room : rooms) {
            room.jobs().work(ServiceOffer.named("work").concurrency(4).tenantConcurrency(1), job -> {
                if (job.text().isEmpty()) {
                    List<JobRequest> all = List.of(child, child, child.tag("step", "2"), child.tenant("other"));
                    job.reply(job.join(job.spawnAll("part", all)).stream()
                            .map(JobResult::text)
                            .collect(Collectors.joining(" ")));
                } else {
                    int own = job.tenant().equals(Optional.of("acme")) ? 1 : 0;
                    most.accumulateAndGet(running.addAndGet(own), Math::max);
                    Thread.sleep(30);
                    running.addAndGet(-own);
                    job.reply(job.tenant().orElseThrow() + job.tags().values());
                }
            });
        }

        JobHandle job = rooms.get(0)
                .jobs()
                .submit(JobRequest.to("work").tenant("acme").tag("order", "7").tag("step", "1"));

        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("acme[7, 1] acme[7, 1] acme[7, 2] other[7, 1]");
        assertThat(most).hasValue(1);
    }

    @Test
    void scheduledJobKnowsItsTick() throws InterruptedException {
        JobQueue jobs = bus.queue("ticks", "carol").get(0).jobs();
        BlockingQueue<Optional<Instant>> ticks = new LinkedBlockingQueue<>();
        jobs.work("report", job -> ticks.add(job.tick()));
        jobs.submit("report", "").await(HangLimit.DURATION);

        Instant before = Instant.now();
        // By the time of the answer, the first tick may have passed.
        Instant next = jobs.schedule("often", "* * * * * *", ZoneOffset.UTC, JobRequest.to("report"))
                .next();

        assertThat(ticks.take()).isEmpty();
        assertThat(ticks.poll(HangLimit.DURATION.toSeconds(), TimeUnit.SECONDS))
                .hasValueSatisfying(tick -> assertThat(tick)
                        .isBetween(before, next)
                        .isEqualTo(Instant.ofEpochSecond(tick.getEpochSecond())));
    }

    @Test
    void guestLearnsThatItsSignalIsIgnored() {
        List<BusRoom> rooms = bus.queue("signals", "dave", "erin", "frank");
        BusRoom owner = rooms.get(0);
        owner.allow(bus.profile("erin").identity().endpoint(), MemberRights.parse("read,call"));
        owner.jobs()
                .work(
                        ServiceOffer.named("ask").parkAtOnce(true),
                        job -> job.reply(job.waitForSignal("go").text()));
        JobHandle job = owner.jobs().submit("ask", "");
        Polling.everyMillis(20)
                .await("the wait", () -> job.details().awaitedSignal().isPresent());

        assertThatThrownBy(
                        () -> rooms.get(1).jobs().find(job.id()).orElseThrow().signal("go", "guest"))
                .isInstanceOfSatisfying(
                        ProblemException.class, e -> assertThat(e.code()).isEqualTo("signal-ignored"));
        rooms.get(2).jobs().find(job.id()).orElseThrow().signal("go", "manager");

        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("manager");
    }

    /** No single note holds all these failures. */
    @Test
    void timeOutOfALargeJoinStaysFinalAfterARetry() {
        int count = FullTier.size(28_000, 100_000);
        BusRoom room = bus.queue("late", "heidi").get(0);
        room.resize(limits -> new HistoryPolicy(limits.maxAge(), 192L << 20));
        room.jobs().work("import", job -> {
            List<ChildJob> all = job.spawnAll("row", Collections.nCopies(count, JobRequest.to("nobody")));
            long late = job.joinOutcomes(all, Optional.of(Duration.ZERO)).stream()
                    .filter(outcome -> outcome.error().isPresent())
                    .count();
            job.step("give up", () -> "");
            if (job.attempt() == 1) {
                throw JobFailureException.permanent("down", "try later");
            }
            job.reply(String.valueOf(late));
        });
        JobHandle job = room.jobs().submit("import", "");
        Duration limit = HangLimit.DURATION.multipliedBy(FullTier.size(1, 5));
        assertThatThrownBy(() -> job.await(limit)).hasMessageContaining("try later");

        job.retry();

        assertThat(job.await(limit).text()).isEqualTo(String.valueOf(count));
        assertThat(job.details().childCounts().total())
                .as("the children that were spawned again")
                .isZero();
    }

    @Test
    void parentGetsTheResultsOfAllItsChildren() {
        int count = FullTier.size(1_500, 100_000);
        BusRoom room = bus.queue("family", "grace").get(0);
        List<String> rows = IntStream.range(0, count).mapToObj(String::valueOf).toList();
        room.jobs().work(ServiceOffer.named("row").concurrency(64), job -> job.reply(job.text()));
        room.jobs().work("import", job -> {
            List<ChildJob> all = job.spawnAll(
                    "row", rows.stream().map(JobRequest.to("row")::text).toList());
            job.reply(String.valueOf(
                    job.join(all).stream().map(JobResult::text).toList().equals(rows)));
        });

        JobHandle job = room.jobs().submit(JobRequest.to("import").attempts(1));

        assertThat(job.await(HangLimit.DURATION.multipliedBy(FullTier.size(1, 5)))
                        .text())
                .isEqualTo("true");
        assertThat(job.details().childCounts()).isEqualTo(new JobDetails.ChildCounts(0, count, 0));
    }
}
