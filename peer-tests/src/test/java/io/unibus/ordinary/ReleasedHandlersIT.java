package io.unibus.ordinary;

import static io.unibus.replay.WorkerTrees.THIS_TREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.node.ReleaseFixture;
import io.unibus.node.TestNode;
import io.unibus.replay.WorkerTrees;
import io.unibus.testsupport.HangLimit;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Finishes the ordinary handlers that a release has parked in its fixture. The handlers and what they must give are those of that
 * fixture, and the libraries are those of this tree.
 */
final class ReleasedHandlersIT {
    /** Keeps a burst of replays from delaying a handler beyond its timers. */
    private static final Duration PAUSE_PER_SERVICE = Duration.ofMillis(300);

    /** Its loop catches errors and raises one at its end, so it needs the edit that the changelog shows. */
    private static final String NEEDS_EDIT = "timeoutsinsidesteps";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @ParameterizedTest
    @CsvSource({"0.7, JAVA, 20", "0.7, PYTHON, 26", "0.7, TYPESCRIPT, 33"})
    void parkedHandlersEndWithTheEffectsOfOneRun(String version, Language language, int handlers) throws Exception {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, "handlers", directory);
        List<ParkedService> services = Files.readAllLines(worlds().resolve(ParkedService.FILE)).stream()
                .map(ParkedService::parse)
                .filter(service -> service.language() == language)
                .toList();
        assertThat(services).hasSize(handlers);

        try (TestNode node = fixture.startNode();
                UnibusClient alice = UnibusClient.builder(node.http())
                        .identity(fixture.identity("alice"))
                        .stateless()
                        .connect();
                WorkerProcess worker = startWorker(language, fixture, node)) {
            for (ParkedService service : services) {
                jobsOf(service, alice).forEach(ReleasedHandlersIT::wake);
                service.startOn(worker);
                Thread.sleep(PAUSE_PER_SERVICE.toMillis());
            }

            assertAll(services.stream().map(service -> () -> assertRight(service, jobsOf(service, alice), worker)));
        }
    }

    private Path worlds() {
        return directory.resolve("worlds");
    }

    private static List<JobHandle> jobsOf(ParkedService service, UnibusClient client) {
        JobQueue queue = client.room(service.room()).jobs();
        return service.jobs().stream().map(id -> queue.find(id).orElseThrow()).toList();
    }

    private static void wake(JobHandle job) {
        if (job.details().phase() != JobPhase.WAITING) { // as it is once a sleep that has lost its race is over
            assertThat(job.details().awaitedSignal()).isEqualTo(Optional.of("go"));
        }
        job.signal("go", "");
    }

    private void assertRight(ParkedService service, List<JobHandle> jobs, WorkerProcess worker) throws IOException {
        for (int number = 0; number < jobs.size(); number++) {
            JobHandle job = jobs.get(number);
            if (service.handler().equals(NEEDS_EDIT)) {
                assertThatThrownBy(() -> job.await(HangLimit.DURATION))
                        .hasMessageContaining("mark them as independent");
                assertThat(World.effects(worlds().resolve(service.name()), String.valueOf(number)))
                        .containsExactly("shop 1");
                continue;
            }
            assertThat(job.await(HangLimit.DURATION).text())
                    .as("a result of %s", service.name())
                    .isEqualTo(service.result().replace("#", String.valueOf(number)));
            assertThat(World.effects(worlds().resolve(service.name()), String.valueOf(number)))
                    .as("the effects of job %d of %s", number, service.name())
                    .containsExactlyInAnyOrderElementsOf(service.effects());
            assertThat(job.details().info().attempts())
                    .as("the attempts of %s", service.name())
                    .isBetween(service.leastAttempts(), service.mostAttempts());
        }
        assertThat(worker.pacedReplays(service.name(), service.jobs())).isEmpty();
    }

    private WorkerProcess startWorker(Language language, ReleaseFixture fixture, TestNode node)
            throws IOException, InterruptedException {
        String gateway = WorkerTrees.writeLauncher(directory);
        Path classes = directory.resolve("classes");
        List<String> command = switch (language) {
            case JAVA -> {
                compileJava(classes);
                yield List.of(
                        WorkerTrees.writeScript(directory.resolve("worker"), JavaWorker.class.getName()),
                        JavaHandlers.class.getName());
            }
            case PYTHON -> List.of("python3", "-B", "../python/worker.py", gateway, "handlers");
            case TYPESCRIPT -> {
                WorkerTrees.compileTypeScript(THIS_TREE, directory);
                yield List.of("node", "../typescript/worker.js", gateway, "handlers");
            }
        };
        ProcessBuilder process = WorkerTrees.processOf(command, THIS_TREE).directory(worlds().toFile());
        process.environment().put("UNIBUS_URL", node.http().toString());
        process.environment().put("UNIBUS_IDENTITY", fixture.seed("alice").toString());
        process.environment().merge("CLASSPATH", classes + File.pathSeparator, (others, first) -> first + others);
        return WorkerProcess.start(process, directory.resolve("worker.log"));
    }

    private void compileJava(Path classes) throws IOException {
        try (Stream<Path> sources = Files.list(directory.resolve("java"))) {
            Stream<String> options =
                    Stream.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", classes.toString());
            String[] arguments =
                    Stream.concat(options, sources.map(Path::toString)).toArray(String[]::new);
            assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments))
                    .as("the exit code of javac")
                    .isZero();
        }
    }
}
