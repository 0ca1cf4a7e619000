package io.unibus.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobSchedule;
import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Java examples of the manual's guides, as they stand in the pages. */
final class GuidesIT {
    @RegisterExtension
    final TestBus bus = new TestBus();

    @TempDir
    Path directory;

    private UnibusClient client;
    private BusRoom room;

    @BeforeEach
    void connect() {
        bus.queue("team.jobs", "alice");
        room = bus.room("team.chat", "alice").get(0);
        client = bus.connect("alice");
    }

    @Test
    void messages() throws Exception {
        run("messages.md", "room.publish", "Build 42 is green\n");
        run("messages.md", "room.history", "Build 42 is green\n");
        run("messages.md", "billing", "booked Build 42 is green\n");
        run("messages.md", "subscribeManually", "booked Build 42 is green\n");
    }

    @Test
    void calls() throws Exception {
        run("calls.md", "serve(\"greet\"", "Hello, Alice\n");
        run("calls.md", "serve(\"ask\"", "You asked: Why?");
        run("calls.md", "serve(\"echo\"", "one\nlast\n");
    }

    /** Only compiles the examples that run until a signal, or that write the user's default profile. */
    @Test
    void workersAndJoining() throws Exception {
        GuideExample.compile("workers.md", "drainOnClose", directory);
        GuideExample.compile("members.md", "BusJoiner", directory);
    }

    @Test
    void jobs() throws Exception {
        JobQueue jobs = client.room("team.jobs").jobs();

        run("jobs.md", "greeting-17", "HELLO\n");
        run("jobs.md", ".priority(", "");
        run("jobs.md", "submitAll", "");
        run("job-retries.md", ".permanent(", "");
        run("job-retries.md", ".attempts(", "");
        awaitValue(6, () -> jobs.list(Set.of(JobPhase.DONE), 10).size());

        run("jobs.md", ".delay(", "");
        run("jobs.md", ".schedule(", "");
        assertThat(jobs.list(Set.of(JobPhase.DELAYED, JobPhase.WAITING), 10)).hasSize(2);
        assertThat(jobs.schedules()).map(JobSchedule::zone).containsExactly("Europe/Berlin");
        assertThatThrownBy(() -> jobs.submit("charge", "17").await(HangLimit.DURATION))
                .hasMessageContaining("not an order number");

        run("job-steps.md", "job.step", "");
        JobHandle article = jobs.submit("article", "tea");
        awaitValue(
                Set.of("draft", "cool-off"), () -> Set.copyOf(article.details().steps()));
    }

    @Test
    void files() throws Exception {
        room = client.room("team.jobs");
        Files.writeString(directory.resolve("report.pdf"), "sales");
        Path data = Files.writeString(directory.resolve("data.csv"), "a,b\n".repeat(250_000));

        run("files.md", "FileUpload", "5\n");
        run("files.md", "replyWith", "");

        assertThat(directory.resolve("copy.pdf")).hasContent("sales");
        assertThat(Files.mismatch(directory.resolve("copy.csv"), data)).isEqualTo(-1);
    }

    @Test
    void flowsOutputAndValues() throws Exception {
        run("job-steps.md", "job.emit", "high tide ");
        run("job-flows.md", "job.spawn", "HIGH TIDE\n");
        run("job-flows.md", "job.first", "");
        JobHandle discount = client.room("team.jobs").jobs().submit("discount", "");
        discount.signal("override", "yes");
        assertThat(discount.await(HangLimit.DURATION).text()).isEqualTo("yes");
        run("job-flows.md", "values.put", "large\n");
    }

    private void run(String page, String text, String expectedOutput) throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        GuideExample.compile(page, text, directory).run(client, room, new PrintStream(output, true, UTF_8));
        awaitValue(expectedOutput, () -> output.toString(UTF_8));
    }

    private static void awaitValue(Object expected, Supplier<Object> actual) throws InterruptedException {
        Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(HangLimit.DURATION)
                .until(actual::get, expected::equals);
    }
}
