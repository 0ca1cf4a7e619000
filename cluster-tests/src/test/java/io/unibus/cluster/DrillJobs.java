package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The worker and the submitter of a drill, each a process on its own machine, and the account of their jobs, which count from 0. */
public final class DrillJobs implements AutoCloseable {
    public static final String QUEUE = "team.jobs";

    private static final String SERVICE = "work";
    private static final int PROGRESS = 4;

    private final DrillSite site;
    private final Path confirmed;
    private final Path runs;
    private @Nullable Process worker;
    private @Nullable Process submitter;

    /** The fate of a confirmed job: whether the queue lists it as done, and how often the worker ran it. */
    public record Fate(boolean isDone, int runs) {
        public static final Fate DONE = new Fate(true, 1);
        public static final Fate REPEATED = new Fate(true, 2);
        public static final Fate LOST_AFTER_ITS_RUN = new Fate(false, 1);
        public static final Fate LOST = new Fate(false, 0);
    }

    public DrillJobs(DrillSite site) {
        this.site = site;
        this.confirmed = site.submitter.home().resolve("confirmed");
        this.runs = site.worker.home().resolve("runs");
    }

    /** Creates the queue, invites both peers, and starts them. The worker has to learn all nodes but the first. */
    public void begin() {
        beginWith("unibus");
    }

    /** Begins in a queue that a release creates, and that its nodes and peers can therefore use. */
    public void beginInQueueOf(Path release) {
        beginWith("UNIBUS_JAR='%1$s/node/target/unibus.jar' '%1$s/bin/unibus'".formatted(release));
    }

    private void beginWith(String creator) {
        site.admin.type(creator + " room create --queue " + QUEUE);
        site.submitter.type("touch confirmed");
        site.worker.type("touch runs");
        site.invite(site.worker, "worker", QUEUE);
        site.worker.keepOnlyUrlOf(site.host(1));
        site.invite(site.submitter, "submitter", QUEUE);
        start();
    }

    /** Starts both peers, and waits until they work. */
    public void start() {
        startWorker();
        startSubmitter();
        awaitProgress();
    }

    void startWorker() {
        worker = site.worker.startUnibus(
                "serve " + QUEUE + " " + SERVICE + " --jobs --grace 5s -- sh -c 'echo \"$(cat)\" >> runs'");
    }

    /** Starts the submitter with the library of its machine. It begins with the first job that is not confirmed. */
    public void startSubmitter() {
        List<String> command =
                JavaCommand.of(DrillSubmitter.class, QUEUE, SERVICE, Integer.toString(count()), confirmed.toString());
        Path classes = Unibus.root().resolve("cluster-tests/target/test-classes");
        command.set(command.indexOf("-cp") + 1, site.submitter.jar() + File.pathSeparator + classes);
        submitter = site.submitter.start(command);
    }

    /** Ends the peers that were started with SIGTERM. */
    public void stop() {
        if (submitter != null) {
            terminate(submitter);
            submitter = null;
        }
        stopWorker();
    }

    public void stopWorker() {
        if (worker != null) {
            terminate(worker);
            worker = null;
        }
    }

    public void restart() {
        stop();
        start();
    }

    /** Ends the submitter when it has no unconfirmed job. */
    public void finishSubmitting() {
        Process process = Objects.requireNonNull(submitter);
        try (OutputStream input = process.getOutputStream()) {
            input.write('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        awaitEnd(process);
        submitter = null;
    }

    /** Returns the number of confirmed jobs. */
    public int count() {
        return lines(confirmed).size();
    }

    /** Waits until some more jobs are confirmed, and returns the number of the last. */
    public int awaitSubmissions() {
        int wanted = count() + PROGRESS;
        Await.until("more confirmed jobs", HangLimit.DURATION, () -> {
            requireAlive(submitter);
            return count() >= wanted;
        });
        return wanted - 1;
    }

    /** Waits until a job has run that is submitted from now on. */
    public void awaitProgress() {
        String job = Integer.toString(awaitSubmissions());
        Await.until("the run of job " + job, HangLimit.DURATION, () -> {
            requireAlive(worker);
            return lines(runs).contains(job);
        });
    }

    /** Waits until none of the first jobs is open or has failed. */
    public void awaitEnded(int jobs) {
        List<String> ids = lines(confirmed).subList(0, jobs);
        Await.until("the end of " + jobs + " jobs", HangLimit.DURATION, () -> {
            String open = site.admin.type("unibus job list " + QUEUE + " --json");
            return ids.stream().noneMatch(open::contains);
        });
    }

    /** Ends the work, and requires that each confirmed job is done and ran once. */
    public void requireAllDoneOnce() {
        requireFates(job -> Set.of(Fate.DONE));
    }

    /** Ends the work, and requires one of its possible fates for each confirmed job, and no run of any other. */
    public void requireFates(IntFunction<Set<Fate>> possible) {
        awaitProgress();
        finishSubmitting();
        awaitEnded(count());
        stop();
        String done = site.admin.type("unibus job list " + QUEUE + " --json --state done --limit 100000");
        List<String> ids = lines(confirmed);
        List<Integer> ran = lines(runs).stream().map(Integer::valueOf).toList();
        List<Fate> fates = IntStream.range(0, ids.size())
                .mapToObj(job -> new Fate(done.contains(ids.get(job)), Collections.frequency(ran, job)))
                .toList();
        Timeline.print(ids.size() + " confirmed jobs, of which " + Collections.frequency(fates, Fate.DONE)
                + " are done and ran once");
        assertThat(ran).allMatch(job -> job < ids.size());
        for (int job = 0; job < ids.size(); job++) {
            assertThat(fates.get(job)).as("job %d of %d", job, ids.size()).isIn(possible.apply(job));
        }
    }

    @Override
    public void close() {
        Optional.ofNullable(worker).ifPresent(Process::destroyForcibly);
        Optional.ofNullable(submitter).ifPresent(Process::destroyForcibly);
    }

    private static void terminate(Process process) {
        requireAlive(process);
        process.destroy();
        awaitEnd(process);
    }

    private static void requireAlive(@Nullable Process process) {
        assertThat(process != null && process.isAlive())
                .as("the peer still runs")
                .isTrue();
    }

    private static void awaitEnd(Process process) {
        Await.until("the end of a peer", HangLimit.DURATION, () -> !process.isAlive());
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
