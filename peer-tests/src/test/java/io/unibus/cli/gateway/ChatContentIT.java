package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BrowserScript;
import io.unibus.client.BusRoom;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.file.StoredFile;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alice looks at Markdown, files and a queue in Chromium. The script has most of the assertions. */
class ChatContentIT {
    private static final MessageType PNG = new MessageType("image/png");
    private static final MessageType MARKDOWN = new MessageType("text/markdown");

    private final CountDownLatch answerMayEnd = new CountDownLatch(1);
    private final CountDownLatch jobMayEnd = new CountDownLatch(1);

    @Test
    void pageShowsWhatAgentsMakeAndRunsNoneOfIt(@TempDir Path state) throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/chat-content.mjs"));
        try (ServiceScene scene = new ServiceScene()) {
            BusRoom queue = scene.queue("work", 16 << 20);
            Process chat = scene.start("alice", "chat team --state " + state);
            scene.bob.publish(PNG, picture()).join();
            scene.bob
                    .publish(new MessageType("image/svg+xml"), "<svg onload='alert(1)'/>".getBytes(UTF_8))
                    .join();
            scene.bob
                    .publish(new MessageType("text/html"), "<script>alert(1)</script>".getBytes(UTF_8))
                    .join();
            scene.bob.subscribe(message -> {
                if (!message.isMine() && message.type().equals(MessageType.TEXT)) {
                    var unused = scene.bob.publish(MARKDOWN, message.text().getBytes(UTF_8));
                }
            });
            scene.bob.serve("draw", this::draw);
            fill(queue.jobs());

            script.on("finish the answer", answerMayEnd::countDown)
                    .on("finish the job", jobMayEnd::countDown)
                    .on(
                            "check the files",
                            () -> assertThat(scene.bob.files().list())
                                    .extracting(StoredFile::name)
                                    .contains("drop.png", "paste.png", "Größe 1+1.bin")
                                    .doesNotContain("private.png", "held.png", "empty.txt"))
                    .run(chat.inputReader(UTF_8).readLine(), Base64.getEncoder().encodeToString(picture()));
        }
    }

    private static byte[] picture() throws IOException {
        ByteArrayOutputStream png = new ByteArrayOutputStream();
        ImageIO.write(new BufferedImage(40, 30, BufferedImage.TYPE_INT_RGB), "png", png);
        return png.toByteArray();
    }

    /** Sends Markdown, and pauses within a character of a code block. */
    private void draw(IncomingCall call) throws IOException, InterruptedException {
        String text = "**Here**\n```\ngröße\n```";
        byte[] bytes = text.getBytes(UTF_8);
        int cut = text.indexOf('ö') + 1;
        call.send(MARKDOWN, Arrays.copyOf(bytes, cut));
        await(answerMayEnd);
        call.send(MARKDOWN, Arrays.copyOfRange(bytes, cut, bytes.length));
        byte[] png = picture();
        call.send(PNG, Arrays.copyOf(png, png.length / 2));
        call.send(PNG, Arrays.copyOfRange(png, png.length / 2, png.length));
    }

    /** Ends more jobs than the chart shows. */
    private void fill(JobQueue jobs) {
        jobs.work(ServiceOffer.named("scan").concurrency(64), this::scan);
        JobRequest plain = JobRequest.to("scan").text("plain");
        jobs.submit(plain.key("first")).await(HangLimit.DURATION);
        jobs.submitAll(Collections.nCopies(1000, plain)).forEach(job -> job.await(HangLimit.DURATION));
        jobs.submitAll(IntStream.range(0, 30)
                .mapToObj(i -> JobRequest.to("idle").key("w" + i))
                .toList());
        jobs.schedule("leap day", "0 0 29 2 *", ZoneId.of("UTC"), JobRequest.to("idle"));
        JobHandle bad = jobs.submit(plain.key("bad").text("<b>torn</b>").attempts(2));
        assertThatThrownBy(() -> bad.await(HangLimit.DURATION)).hasMessageContaining("torn");
    }

    private void scan(IncomingJob job) throws Exception {
        if (job.text().equals("plain")) {
            job.reply(MARKDOWN, "**read**".getBytes(UTF_8));
            return;
        }
        String fetched = job.step("fetch", job::text);
        if (job.attempt() <= 2) {
            throw JobFailureException.retryAfter(Duration.ofMillis(1), "unreadable", fetched);
        }
        job.progress("page 7");
        await(jobMayEnd);
        job.reply(MessageType.BYTES, new byte[1 << 20]);
    }

    private static void await(CountDownLatch step) throws InterruptedException {
        assertThat(step.await(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    }
}
