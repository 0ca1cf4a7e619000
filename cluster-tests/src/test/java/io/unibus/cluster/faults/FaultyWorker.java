package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.FaultKind;
import io.unibus.cluster.JavaCommand;
import io.unibus.cluster.PeerWorkload;
import io.unibus.cluster.QueueTraffic;
import io.unibus.cluster.Retries;
import io.unibus.cluster.TierLimit;
import io.unibus.cluster.Timeline;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The only worker of a queue, in a process that is killed or whose clock jumps in the middle of its jobs. Afterwards these jobs
 * must get done without repeating a stored step, the schedule must tick, and a delayed and a failed job must be unchanged.
 * Closed by whoever made it.
 */
final class FaultyWorker implements AutoCloseable {
    private static final Duration LIMIT = TierLimit.ofSeconds(90);
    private static final String RIGHT_CLOCK = "+0";

    /** The time for which the fault lasts before the node has one too. */
    private static final Duration TWO_TICKS = Duration.ofSeconds(4);

    private final Cluster cluster;
    private final Path directory;
    private final RoomId room;
    private final JobQueue queue;
    private final JobHandle delayed;
    private final JobHandle failed;
    private Process process;
    private int faults;

    FaultyWorker(Cluster cluster, PeerWorkload peers, Path directory) throws IOException {
        this.cluster = cluster;
        this.directory = Files.createDirectories(directory);
        BusRoom shared = peers.roomWith(Identity.create(directory.resolve("seed")), QueueTraffic.POLICY);
        room = shared.id();
        queue = shared.jobs();
        delayed = submit(JobRequest.to(StepWorker.TICK).key("delayed").delay(Duration.ofDays(30)));
        failed =
                submit(JobRequest.to(StepWorker.FAIL).key("failed").text("kept").attempts(1));
        queue.schedule(
                "often",
                "*/2 * * * * *",
                ZoneId.of("UTC"),
                JobRequest.to(StepWorker.TICK).lease(JobPeer.LEASE));
        setClock(RIGHT_CLOCK);
        process = start();
    }

    /** Causes a fault, passes the worker's node to an action, undoes the fault, and fails if a promise was broken. */
    void suffer(PeerFault fault, Consumer<ClusterNode> meanwhile) throws IOException {
        Path hold = Files.createFile(directory.resolve("hold"));
        faults++;
        List<String> texts = List.of(faults + "-sleep", faults + "-" + StepWorker.FAIL);
        List<JobHandle> mails = texts.stream().map(this::beginMail).toList();

        Timeline.print("causing " + fault + " of the worker");
        if (fault == PeerFault.KILL) {
            close();
        } else {
            setClock(fault.clockOffset());
            Await.until(
                    "the worker to see its wrong clock", LIMIT, () -> output().contains("jump during " + texts.get(0)));
        }
        Files.delete(hold);
        Await.pause(TWO_TICKS);

        meanwhile.accept(cluster.nodeAt(URI.create(lastPrinted("connected ").orElseThrow())));
        setClock(RIGHT_CLOCK);
        try {
            if (fault == PeerFault.KILL) {
                restart();
            }
            judge(mails, texts);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "after " + fault + " of the worker, which printed:\n" + String.join("\n", output()), e);
        }
        Timeline.print("the worker has recovered from " + fault);
    }

    /** Waits for the new process apart from its jobs: beside all the traffic, a cold JVM gets a small share of two cores. */
    private void restart() throws IOException {
        int printed = output().size();
        process = start();
        Await.until(
                "the worker to connect",
                LIMIT.multipliedBy(2),
                () -> output().stream().skip(printed).anyMatch(line -> line.startsWith("connected ")));
        Timeline.print("the worker has connected again");
    }

    private JobHandle beginMail(String text) {
        JobHandle job = submit(JobRequest.to(StepWorker.MAIL)
                .key(text)
                .text(text)
                .lease(JobPeer.LEASE)
                .backoff(Duration.ofMillis(200))
                .attempts(20));
        Await.until("the first step of " + text, LIMIT, () -> output().contains("holding " + text));
        return job;
    }

    private JobHandle submit(JobRequest request) {
        return Retries.value("a job to be accepted", () -> queue.submit(request));
    }

    private void judge(List<JobHandle> mails, List<String> texts) {
        long ticks = ticks();
        mails.forEach(mail -> assertThat(mail.await(LIMIT).text()).isEqualTo("123"));
        for (String text : texts) {
            assertThat(output().stream().dropWhile(line -> !line.equals("holding " + text)))
                    .doesNotContain("sent " + text + " 1")
                    .contains("sent " + text + " 2", "sent " + text + " 3");
        }
        Await.until("the schedule to tick", LIMIT, () -> ticks() > ticks);
        assertThat(queue.schedules())
                .singleElement()
                .satisfies(schedule ->
                        assertThat(schedule.next()).isBefore(Instant.now().plus(LIMIT)));
        assertThat(delayed.details().phase()).isEqualTo(JobPhase.DELAYED);
        assertThat(failed.details().phase()).isEqualTo(JobPhase.FAILED);
        assertThat(failed.request().orElseThrow().body().text()).isEqualTo("kept");
    }

    private long ticks() {
        return output().stream().filter(StepWorker.TICK::equals).count();
    }

    private Optional<String> lastPrinted(String prefix) {
        return output().stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .reduce((older, newer) -> newer);
    }

    private void setClock(String offset) throws IOException {
        Path next = Files.writeString(directory.resolve("clock.next"), offset + "\n");
        Files.move(next, directory.resolve("clock"), StandardCopyOption.ATOMIC_MOVE);
    }

    private Process start() throws IOException {
        List<String> command =
                new ArrayList<>(FaultKind.withFakeTime("FAKETIME_TIMESTAMP_FILE=" + directory.resolve("clock")));
        command.addAll(JavaCommand.of(
                StepWorker.class,
                cluster.node(1).url().toString(),
                cluster.authority().toString(),
                directory.resolve("seed").toString(),
                room.value(),
                directory.resolve("hold").toString()));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output").toFile()))
                .start();
    }

    private List<String> output() {
        try {
            return Files.readAllLines(directory.resolve("output"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        Await.until("the worker to end", LIMIT, () -> !process.isAlive());
    }
}
