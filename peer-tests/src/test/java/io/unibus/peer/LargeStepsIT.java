package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.file.StoredFile;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.StepOption;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests large steps on a node whose space for files holds one of the largest size. */
final class LargeStepsIT {
    private static final int LARGEST = 16 << 20;

    private final AtomicInteger runs = new AtomicInteger();
    private TestNode node;
    private UnibusClient client;
    private BusRoom room;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        node = TestNode.start(directory, Map.of(NodeOption.FILE_MAX_BYTES, "24M"));
        client = UnibusClient.builder(node.http())
                .identity(Identity.generate(new SecureRandom()))
                .stateless()
                .connect();
        room = createQueue();
    }

    private BusRoom createQueue() {
        BusRoom queue = client.createRoom(
                Optional.empty(), RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 8 << 20)));
        queue.jobs().work(ServiceOffer.named("render").parkAtOnce(true), this::render);
        return queue;
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.close();
    }

    /** Replies with the length of its step, and tries in vain to go on from an error. It is replayed after the signal. */
    private void render(IncomingJob job) throws Exception {
        try {
            String value = job.step("page", StepOption.attempts(3), () -> {
                runs.incrementAndGet();
                return "x".repeat(Integer.parseInt(job.text()));
            });
            job.reply(String.valueOf(value.length()));
        } catch (RuntimeException e) {
            job.reply("no page");
            return;
        }
        job.waitForSignal(SignalWait.named("go"));
    }

    private JobHandle submit(int size, int attempts) {
        return room.jobs()
                .submit(JobRequest.to("render").text(String.valueOf(size)).attempts(attempts));
    }

    private static void assertFails(String code, JobHandle job) {
        assertThatThrownBy(() -> job.await(HangLimit.DURATION)).hasFieldOrPropertyWithValue("code", code);
    }

    private JobHandle parked(int size) {
        JobHandle job = submit(size, 2);
        Polling.everyMillis(20).await("the job waits", () -> job.details().phase() == JobPhase.DELAYED);
        return job;
    }

    private static String resultOf(JobHandle job) {
        job.signal("go", "");
        return job.await(HangLimit.DURATION).text();
    }

    @Test
    void onlyAValueBeyondARecordBecomesAFileWhichAReplayReads() {
        assertThat(resultOf(parked(JobRequest.MAX_BYTES))).isEqualTo(String.valueOf(JobRequest.MAX_BYTES));
        assertFails("too-large", submit(LARGEST + 1, 2));
        assertThat(room.files().listAll()).isEmpty();

        JobHandle largest = parked(LARGEST);

        assertThat(largest.stepValue("page").orElseThrow().bytes()).hasSize(LARGEST);
        assertThat(room.files().listAll()).map(StoredFile::kind).containsExactly(StoredFile.Kind.JOB);
        assertThat(resultOf(largest)).isEqualTo(String.valueOf(LARGEST));
        assertThat(runs).hasValue(3);
    }

    private static void awaitWaitForSpace(JobHandle job) {
        Polling.everyMillis(20)
                .await(
                        "the job says why it waits",
                        () -> job.details().progress().orElse("").contains("a step (files-full)"));
    }

    private static void deleteFiles(BusRoom holder) {
        holder.files().listAll().forEach(file -> holder.files().delete(file.id()));
    }

    @Test
    void stepWaitsWhileAnEndedJobHoldsItsSpace() {
        assertThat(resultOf(parked(LARGEST))).isEqualTo(String.valueOf(LARGEST));
        JobHandle waiting = submit(LARGEST, 1);

        awaitWaitForSpace(waiting);
        deleteFiles(room);

        assertThat(resultOf(waiting)).isEqualTo(String.valueOf(LARGEST));
        assertThat(runs).hasValue(2);
    }

    @Test
    void stepWaitsWhileAnotherQueueHoldsItsSpace() {
        BusRoom other = room;
        assertThat(resultOf(parked(LARGEST))).isEqualTo(String.valueOf(LARGEST));
        room = createQueue();
        JobHandle waiting = submit(LARGEST, 1);

        awaitWaitForSpace(waiting);
        deleteFiles(other);

        assertThat(resultOf(waiting)).isEqualTo(String.valueOf(LARGEST));
        assertThat(runs).hasValue(2);
    }

    @Test
    void stepFailsOnlyItsAttemptWhileAWaitingJobHoldsItsSpace() {
        parked(LARGEST);
        JobHandle refused = submit(LARGEST, 2);

        assertFails("files-full", refused);

        assertThat(refused.details().errors()).hasSize(2);
        assertThat(runs).hasValue(3);
    }

    @Test
    void stepWhoseFileIsGoneEndsItsJobAndDoesNotRunAgain() {
        JobHandle job = parked(JobRequest.MAX_BYTES + 1);

        deleteFiles(room);
        job.signal("go", "");

        assertFails("content-missing", job);
        assertThat(job.details().errors())
                .singleElement()
                .satisfies(error ->
                        assertThat(error.text()).contains("'page' was deleted").doesNotContain("retry"));
        assertThat(runs).hasValue(1);
    }
}
