package io.unibus.ordinary;

import static io.unibus.replay.WorkerTrees.THIS_TREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.job.JobDetails.UndoState;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.replay.WorkerTrees;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Cancels and fails jobs with undos in each language. A job has the name of the file for its effects, and then words. Any word but
 * {@code sleep}, {@code nap}, {@code signal}, {@code child}, {@code work}, {@code path} and {@code fail} is a step with an undo. The file
 * NAME.go ends the work of {@code slow} and the undo of {@code hang}, mends that of {@code broken}, and renames the step of {@code path}.
 * The undo of {@code flaky} fails once. A handler catches all errors but permanent ones, and then tries a fallback.
 */
final class UndoWorkersIT {
    /** The kinds of handlers. */
    enum Worker {
        JAVA,
        PYTHON,
        BLOCKING_PYTHON,
        TYPESCRIPT
    }

    @RegisterExtension
    final TestBus bus = new TestBus();

    private final List<Process> processes = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private JobQueue jobs;

    @AfterEach
    void killWorkers() {
        for (Process process : processes) {
            List<ProcessHandle> gateways = process.descendants().toList();
            gateways.forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            process.onExit().orTimeout(HangLimit.SECONDS, TimeUnit.SECONDS).join();
        }
    }

    @ParameterizedTest
    @EnumSource
    void finishedStepsAreUndoneOnceAndInReverse(Worker worker) throws Exception {
        jobs = bus.queue("orders", "submitter", "worker").get(0).jobs();
        List<String> command = commandOf(worker);
        start(command);
        JobHandle stuck = submit("stuck path signal nap a");
        awaitParked(stuck);
        letGo("stuck");
        stuck.signal("go", "");

        cancelWaitingJobs();
        cancelWorkingJobs();
        failJobs();
        cancelAgainAndByForce();
        acceptNewPath(stuck);
        killWorkerBetweenUndos(command);
    }

    private void cancelWaitingJobs() {
        JobHandle sleeping = submit("sleeping a nap b a sleep c");
        JobHandle parent = submit("parent a child");
        await("the sleep", () -> sleeping.details().steps().contains("sleep"));
        awaitParked(sleeping);
        awaitEffects("parent", "+a +flaky");

        sleeping.cancel();
        parent.cancel();

        assertEnd(sleeping, "cancelled", "sleeping", "+a +b +a -a -b -a");
        assertEnd(parent, "cancelled", "parent", "+a +flaky error -flaky -a");
        assertThat(sleeping.details().undo()).contains(UndoState.UNDONE);
    }

    private void cancelWorkingJobs() throws IOException {
        JobHandle finishing = submit("finishing a slow b");
        JobHandle working = submit("working a work b");
        awaitEffects("finishing", "+a working");
        awaitEffects("working", "+a working");

        finishing.cancel();
        working.cancel();

        assertEnd(working, "cancelled", "working", "+a working -a"); // so the worker has read the earlier cancel too
        letGo("finishing");
        assertEnd(finishing, "cancelled", "finishing", "+a working +slow -slow -a");
    }

    private void failJobs() throws IOException {
        JobHandle failing = submit("failing a flaky fail");
        JobHandle broken = submit("broken a broken b fail");

        assertEnd(failing, "sold-out", "failing", "+a +flaky error -flaky -a");
        assertThatThrownBy(failing::retry).hasMessageContaining("job-undone");
        assertEnd(broken, "undo-failed", "broken", "+a +broken +b -b");
        letGo("broken");
        assertThat(broken.retry()).isTrue();
        assertEnd(broken, "sold-out", "broken", "+a +broken +b -b -broken -a");
    }

    private void cancelAgainAndByForce() throws IOException {
        JobHandle repeated = submit("repeated a hang fail");
        JobHandle forced = submit("forced a hang fail");
        JobHandle slow = submit("slow a slow");
        awaitEffects("repeated", "+a +hang hanging");
        awaitEffects("forced", "+a +hang hanging");
        awaitEffects("slow", "+a working");

        repeated.cancel();
        forced.forceCancel();
        slow.forceCancel();

        assertEnd(forced, "cancelled", "forced", "+a +hang hanging");
        assertEnd(slow, "cancelled", "slow", "+a working");
        letGo("repeated");
        assertEnd(repeated, "sold-out", "repeated", "+a +hang hanging -hang -a");
    }

    private void acceptNewPath(JobHandle stuck) {
        await("the divergence", () -> stuck.details().stuck().isPresent());
        assertThat(effectsOf("stuck")).isEqualTo("old");

        assertThat(stuck.acceptNewPath()).isTrue();

        stuck.await(HangLimit.DURATION);
        assertThat(effectsOf("stuck")).isEqualTo("old new +a");
    }

    private void killWorkerBetweenUndos(List<String> command) throws IOException {
        JobHandle killed = jobs.submit(request("killed a hang b fail").lease(Duration.ofSeconds(5)));
        awaitEffects("killed", "+a +hang +b -b hanging");

        killWorkers();
        letGo("killed");
        start(command);

        assertEnd(killed, "sold-out", "killed", "+a +hang +b -b hanging -hang -a");
    }

    private static JobRequest request(String text) {
        return JobRequest.to("order").text(text);
    }

    private JobHandle submit(String text) {
        return jobs.submit(request(text));
    }

    private void assertEnd(JobHandle job, String code, String name, String effects) {
        assertThatThrownBy(() -> job.await(HangLimit.DURATION))
                .isInstanceOfSatisfying(
                        CallException.class,
                        error -> assertThat(error.code()).as(error.getMessage()).isEqualTo(code));
        assertThat(effectsOf(name)).isEqualTo(effects);
    }

    private static void awaitParked(JobHandle job) {
        await("the parking", () -> job.details().phase() == JobPhase.DELAYED);
    }

    private void awaitEffects(String name, String effects) {
        await(effects, () -> effectsOf(name).equals(effects));
    }

    private static void await(String what, Callable<Boolean> condition) {
        Polling.everyMillis(50).await(what, condition);
    }

    private String effectsOf(String name) {
        Path file = directory.resolve(name);
        try {
            return Files.exists(file) ? Files.readString(file).strip() : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void letGo(String name) throws IOException {
        Files.createFile(directory.resolve(name + ".go"));
    }

    private List<String> commandOf(Worker worker) throws IOException, InterruptedException {
        Path home = Files.createDirectory(directory.resolve("home"));
        String gateway = WorkerTrees.writeLauncher(home);
        String python = THIS_TREE + "/sdk/python/tests/ordinary/undos.py";
        return switch (worker) {
            case JAVA -> List.of(WorkerTrees.writeScript(home.resolve("worker"), UndoWorker.class.getName()));
            case PYTHON -> List.of("python3", "-B", python, gateway);
            case BLOCKING_PYTHON -> List.of("python3", "-B", python, gateway, "blocking");
            case TYPESCRIPT ->
                List.of("node", WorkerTrees.compileTypeScript(THIS_TREE, home) + "/ordinary/undos.js", gateway);
        };
    }

    private void start(List<String> command) throws IOException {
        processes.add(WorkerTrees.processOf(command, bus, THIS_TREE)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(processes.size() + ".log").toFile())
                .start());
    }
}
