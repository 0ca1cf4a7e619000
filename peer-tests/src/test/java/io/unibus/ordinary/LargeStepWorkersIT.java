package io.unibus.ordinary;

import static io.unibus.replay.WorkerTrees.THIS_TREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.PlainQueues;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.replay.WorkerTrees;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Lets one worker store large steps, and another replay them. A job lists the sizes of its steps, and a worker fills each with its own
 * letter. The result has the letter and the length of each value.
 */
final class LargeStepWorkersIT {
    /** The small steps fill several pages of a replay, and the large ones stand inside those. */
    private static final String SIZES = "300000 917505 300000 300000 16777216 300000 300000 1";

    private static final String STORED = "a" + SIZES.replace(" ", " a");

    @RegisterExtension
    final TestBus bus = new TestBus();

    private final List<Process> processes = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private JobQueue jobs;

    @AfterEach
    void endProcesses() {
        for (Process process : processes) {
            List<ProcessHandle> gateways = process.descendants().toList();
            process.destroyForcibly();
            gateways.forEach(ProcessHandle::destroyForcibly);
            process.onExit().orTimeout(HangLimit.SECONDS, TimeUnit.SECONDS).join();
        }
    }

    @ParameterizedTest
    @EnumSource
    void workerOfTheLastReleaseReadsThem(Language language) throws Exception {
        jobs = createReleasedQueue().jobs();
        JobHandle job = submit(SIZES);
        storeAndStop(start(worker(language, THIS_TREE, "a", Optional.empty())), List.of(job));

        start(worker(language, release(), "b", Optional.empty()));

        assertThat(resultOf(job)).isEqualTo(STORED);
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "TYPESCRIPT"})
    void manyAtOnceFitIntoTheHeapOfAGateway(Language language) throws Exception {
        jobs = bus.queue("pages", "submitter", "worker").get(0).jobs();
        List<JobHandle> all = Stream.generate(() -> submit("16777216")).limit(8).toList();
        storeAndStop(start(worker(language, THIS_TREE, "a", sharedGateway())), all);
        all.forEach(job -> job.signal("go", ""));

        start(worker(language, THIS_TREE, "b", Optional.empty()));

        assertThat(all).map(job -> job.await(HangLimit.DURATION).text()).containsOnly("a16777216");
    }

    private BusRoom createReleasedQueue() {
        UnibusClient owner = bus.connect("submitter");
        BusRoom queue = owner.room(PlainQueues.create(
                owner.controlPlane(),
                bus.profile("submitter").identity(),
                "pages",
                new HistoryPolicy(Duration.ofHours(1), 64 << 20),
                Map.of()));
        queue.invite(bus.profile("worker").identity().endpoint()); // which gives it flows
        return queue;
    }

    private JobHandle submit(String sizes) {
        return jobs.submit(JobRequest.to("pages").text(sizes).attempts(1));
    }

    private static String resultOf(JobHandle job) {
        job.signal("go", "");
        return job.await(HangLimit.DURATION).text();
    }

    private static void storeAndStop(Process worker, List<JobHandle> all) throws IOException, InterruptedException {
        for (JobHandle job : all) {
            Polling.everyMillis(100)
                    .await("the steps are stored", () -> job.details().steps().contains("last"));
        }
        worker.getOutputStream().close();
        assertThat(worker.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    private Path release() throws IOException, InterruptedException {
        return WorkerTrees.release(Version.RELEASE.commit().orElseThrow(), directory);
    }

    private Optional<Path> sharedGateway() throws IOException {
        Path home = Files.createTempDirectory(directory, "");
        Path socket = home.resolve("socket");
        start(processOf(List.of(WorkerTrees.writeLauncher(home), "gateway", "--socket", socket.toString()), THIS_TREE));
        Polling.everyMillis(100).await("the gateway listens", () -> Files.exists(socket));
        return Optional.of(socket);
    }

    private ProcessBuilder worker(Language language, Path tree, String letter, Optional<Path> socket)
            throws IOException, InterruptedException {
        Path home = Files.createDirectory(directory.resolve(letter));
        List<String> command = new ArrayList<>(
                switch (language) {
                    case JAVA ->
                        List.of(WorkerTrees.writeScript(home.resolve("worker"), LargeStepWorker.class.getName()));
                    case PYTHON -> List.of("python3", "-B", THIS_TREE + "/sdk/python/tests/ordinary/large_steps.py");
                    case TYPESCRIPT ->
                        List.of("node", WorkerTrees.compileTypeScript(tree, home) + "/ordinary/large-steps.js");
                });
        command.addAll(List.of("pages", letter));
        if (socket.isEmpty()) {
            command.add(WorkerTrees.writeLauncher(home));
        }
        ProcessBuilder process = processOf(command, tree);
        socket.ifPresent(path -> process.environment().put("UNIBUS_GATEWAY", path.toString()));
        return process;
    }

    /** Returns a process whose Java has the classes of a tree, and the least heap that the launcher gives. */
    private ProcessBuilder processOf(List<String> command, Path tree) {
        ProcessBuilder process = WorkerTrees.processOf(command, bus, tree);
        process.environment().merge("COMPILER_OPTIONS", " -Xmx256m -XX:+ExitOnOutOfMemoryError", String::concat);
        if (!tree.equals(THIS_TREE)) {
            String jar = tree + "/node/target/unibus.jar";
            process.environment()
                    .put("CLASSPATH", jar + File.pathSeparator + THIS_TREE + "/peer-tests/target/test-classes");
        }
        return process;
    }

    private Process start(ProcessBuilder program) throws IOException {
        File log = directory.resolve(processes.size() + ".log").toFile();
        Process process = program.redirectErrorStream(true).redirectOutput(log).start();
        processes.add(process);
        return process;
    }
}
