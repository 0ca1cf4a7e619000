package io.unibus.benchmarks;

import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Measures how long a tenant waits behind another's backlog, and what many tenants cost a take. The worker has one slot. */
final class JobTenantBenchmark {
    private static final ServiceOffer OFFER = ServiceOffer.named("mail").concurrency(1);
    private static final JobRequest MAIL = JobRequest.to("mail");
    private static final RoomPolicy QUEUE =
            RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofDays(1), 256 << 20));
    private static final int BURST = 1_000;
    private static final int JOB_MILLIS = 100;
    private static final int LATECOMERS = 10;
    private static final int TAKES = 1_000;

    private final BenchmarkRun run;
    private final BusAdmin admin;

    private JobTenantBenchmark(BenchmarkRun run, BusAdmin admin) {
        this.run = run;
        this.admin = admin;
    }

    static void run(BenchmarkRun run) throws Exception {
        try (NodeUnderTest node = run.deployNode("node")) {
            JobTenantBenchmark benchmark = new JobTenantBenchmark(run, BusAdmin.of(run, node));
            benchmark.measureBacklog(Math.max(BURST, run.options().records() / 2));
            benchmark.measureTakes(run.options().records());
        }
    }

    private void measureBacklog(int count) throws Exception {
        String what = String.format(Locale.ROOT, "longest wait of a new tenant behind %,d jobs of another", count);
        try (UnibusClient client = admin.newClient().connect()) {
            JobQueue jobs = newQueue(client, count, number -> MAIL.tenant("large"));
            AtomicLong started = new AtomicLong();
            jobs.work(OFFER, job -> {
                if (job.tenant().equals(Optional.of("large"))) {
                    Thread.sleep(JOB_MILLIS);
                } else {
                    started.set(System.nanoTime());
                }
            });
            run.eachRound(what, round -> {
                long longest = 0;
                for (int i = 0; i < LATECOMERS; i++) {
                    Thread.sleep(i * JOB_MILLIS / LATECOMERS); // so that they meet each phase of the running job
                    long begin = System.nanoTime();
                    jobs.submit(MAIL.tenant("small-" + round + "-" + i)).await(MessagePath.LIMIT);
                    longest = Math.max(longest, started.get() - begin);
                }
                run.report().compare(what, MeasureUnit.MILLIS, longest / 1e6, "the time of a job", JOB_MILLIS);
            });
        }
    }

    private void measureTakes(int tenants) throws Exception {
        String what = String.format(Locale.ROOT, "a take and its job, while %,d tenants wait", tenants);
        int count = tenants + (run.options().rounds() + 2) * TAKES;
        try (UnibusClient client = admin.newClient().connect()) {
            JobQueue many = newQueue(client, count, number -> MAIL.tenant("customer-" + number));
            JobQueue none = newQueue(client, count, number -> MAIL);
            var unused = millisPerTake(many) + millisPerTake(none);
            run.eachRound(
                    what,
                    round -> run.report()
                            .compare(
                                    what,
                                    MeasureUnit.MILLIS,
                                    millisPerTake(many),
                                    "as many jobs without tenants",
                                    millisPerTake(none)));
        }
    }

    private static JobQueue newQueue(UnibusClient client, int count, IntFunction<JobRequest> requests) {
        JobQueue jobs = client.createRoom(Optional.empty(), QUEUE).jobs();
        for (int done = 0; done < count; done += BURST) {
            jobs.submitAll(IntStream.range(done, Math.min(count, done + BURST))
                    .mapToObj(requests)
                    .toList());
        }
        return jobs;
    }

    private static double millisPerTake(JobQueue jobs) throws Exception {
        Semaphore handled = new Semaphore(0);
        long begin = System.nanoTime();
        ServiceHandle service = jobs.work(OFFER, job -> handled.release());
        CallBenchmark.acquire(handled, TAKES);
        double millis = (System.nanoTime() - begin) / 1e6 / TAKES;
        service.close();
        if (!service.awaitIdle(MessagePath.LIMIT)) {
            throw new TimeoutException("the worker does not become idle");
        }
        return millis;
    }
}
