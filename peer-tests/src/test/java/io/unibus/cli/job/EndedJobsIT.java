package io.unibus.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.internal.inspect.JobStories;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests on a real node that an ended job outlasts the log of a small queue. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class EndedJobsIT {
    private final ServiceScene scene = new ServiceScene();
    private final JobQueue jobs = scene.queue("queue", 8 << 20).jobs();

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void orderOutlastsANewsletter() throws IOException {
        jobs.work("order", job -> job.reply(job.step("charge", () -> "receipt-17")));
        jobs.work("mail", job -> job.reply("sent"));
        JobHandle order = jobs.submit(JobRequest.to("order").key("order-4711").tag("order", "4711"));
        order.await(HangLimit.DURATION);

        Random random = new Random(1);
        List<String> mails = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            byte[] body = new byte[400_000];
            random.nextBytes(body);
            JobHandle mail = jobs.submit(JobRequest.to("mail").content(JobContent.of(MessageType.BYTES, body)));
            mail.await(HangLimit.DURATION);
            mails.add(mail.id());
        }

        JobStories stories = QueueAdmin.of(jobs).stories();
        assertThat(succeed("job show queue --key order-4711")).contains(order.id(), "receipt-17");
        Process result = scene.start("bob", "job result queue " + order.id().substring(0, 8));
        assertThat(result.getInputStream()).hasContent("receipt-17");
        assertThat(succeed("job list queue --state done --limit 100")).contains(order.id(), mails.get(29));
        assertThat(succeed("job show queue " + mails.get(0) + " --json"))
                .contains("\"story_missing\":0", "archived_by");
        assertThat(succeed("file list queue --all")).contains("archive of ended jobs");
        assertThat(stories.endedSince()).isEmpty();
        assertThat(jobs.stats().retention().archiveFullness()).isBetween(0.3, 0.75);
    }

    private String succeed(String words) {
        CommandRun run = scene.run("bob", words);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out().strip();
    }
}
