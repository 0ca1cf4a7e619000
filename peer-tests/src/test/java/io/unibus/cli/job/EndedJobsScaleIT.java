package io.unibus.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.node.cli.CommandRun;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Measures how long a new command takes to find one of very many ended jobs. */
@Timeout(value = 1_800, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class EndedJobsScaleIT {
    private static final int JOBS = FullTier.size(20_000, 1_000_000);
    private static final int JOBS_PER_ROUND = 5_000;

    private final ServiceScene scene = new ServiceScene();
    private final JobQueue jobs = scene.queue("queue", 64 << 20).jobs();

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void endedJobIsFoundNearlyAsFastAsAnOpenOne() {
        jobs.work(ServiceOffer.named("mail").concurrency(256), job -> {});
        String open = jobs.submit("nobody", "").id();
        List<String> first = new ArrayList<>();
        for (int done = 0; done < JOBS; done += JOBS_PER_ROUND) {
            List<JobHandle> round = jobs.submitAll(IntStream.range(done, done + JOBS_PER_ROUND)
                    .mapToObj(EndedJobsScaleIT::mail)
                    .toList());
            round.forEach(job -> job.await(HangLimit.DURATION));
            first.add(round.get(1).id());
        }

        long usual = millisOf("job show queue " + open, open);
        assertThat(millisOf("job show queue " + first.get(0), "mail")).isLessThan(3 * usual + 250);
        assertThat(millisOf("job show queue --key mail-0", "mail")).isLessThan(3 * usual + 250);
        assertThat(millisOf("job list queue --state done --tag order=1", first.get(0)))
                .isLessThan(10 * usual);
        assertThat(jobs.stats().retention().jobsLostUntil()).isEmpty();
    }

    /** Gives only every twentieth job a key, since the queue holds each for a day. */
    private static JobRequest mail(int number) {
        JobRequest request = JobRequest.to("mail")
                .text("to " + number)
                .tenant("t" + number % 50)
                .tag("order", "" + number);
        return number % 20 == 0 ? request.key("mail-" + number) : request;
    }

    /** Returns the time of the quickest of three runs. */
    private long millisOf(String command, String expected) {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            long start = System.nanoTime();
            CommandRun run = scene.run("bob", command);
            least = Math.min(least, System.nanoTime() - start);
            assertThat(run.out()).as(run.err()).contains(expected);
        }
        System.out.println(command + ": " + least / 1_000_000 + " ms");
        return least / 1_000_000;
    }
}
