package io.unibus.benchmarks;

import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Measures how long a new command takes to find the oldest of very many ended jobs in a default queue, beside an open job. */
final class JobSearchBenchmark {
    private static final String QUEUE = CommandUser.QUEUE;
    private static final String KEY = "mail-0";
    private static final int BURST = 5_000;
    private static final int SLOTS = 256;
    private static final int TENANTS = 50;

    /** A default queue holds each key for a day, and refuses more than it can hold. */
    private static final int JOBS_PER_KEY = 20;

    private JobSearchBenchmark() {}

    private record Wanted(String open, String ended) {}

    static void run(BenchmarkRun run) throws Exception {
        int count = 10 * run.options().records();
        String among = String.format(Locale.ROOT, "among %,d ended jobs", count);
        try (NodeUnderTest node = run.deployNode("node")) {
            BusAdmin admin = BusAdmin.of(run, node);
            CommandUser user = CommandUser.of(run, run.root(), admin);
            run.say("running " + count + " jobs");
            Wanted wanted = fill(admin, count);
            run.eachRound(among, round -> {
                double open = user.millisOf("job", "show", QUEUE, wanted.open());
                for (List<String> words : List.of(
                        List.of("job", "show", QUEUE, wanted.ended()),
                        List.of("job", "show", QUEUE, "--key", KEY),
                        List.of("job", "list", QUEUE, "--state", "done", "--tag", "order=0"))) {
                    run.report()
                            .compare(
                                    String.join(" ", words).replace(wanted.ended(), "ID") + ", " + among,
                                    MeasureUnit.MILLIS,
                                    user.millisOf(words.toArray(String[]::new)),
                                    "job show of an open job",
                                    open);
                }
            });
        }
    }

    private static Wanted fill(BusAdmin admin, int count) {
        try (UnibusClient client =
                admin.client(admin.url(), admin.profile().identity()).connect()) {
            JobQueue jobs = client.room(QUEUE).jobs();
            jobs.work(ServiceOffer.named("mail").concurrency(SLOTS), job -> {});
            // For a job that is due, the command would also wait for the workers to announce themselves.
            JobHandle open = jobs.submit(JobRequest.to("mail").delay(Duration.ofHours(1)));
            Wanted wanted = new Wanted(open.id(), jobs.submit(mail(0)).id());
            for (int done = 1; done < count; done += BURST) {
                List<JobHandle> burst = jobs.submitAll(IntStream.range(done, Math.min(count, done + BURST))
                        .mapToObj(JobSearchBenchmark::mail)
                        .toList());
                burst.forEach(job -> job.await(MessagePath.LIMIT));
            }
            if (!jobs.search(JobQuery.all().tag("order", "0")).hasNext()) {
                throw new IllegalStateException("the queue no longer has its first job");
            }
            return wanted;
        }
    }

    private static JobRequest mail(int number) {
        JobRequest request = JobRequest.to("mail")
                .text("to " + number)
                .tenant("customer-" + number % TENANTS)
                .tag("order", String.valueOf(number));
        return number % JOBS_PER_KEY == 0 ? request.key("mail-" + number) : request;
    }
}
