package io.unibus.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.node.TestNode;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ends the process of a Java worker while it has a job. */
@Timeout(value = 2 * HangLimit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class WorkerEndIT {
    private static TestNode node;
    private static Path seed;
    private static UnibusClient client;
    private static BusRoom queue;

    private Process worker;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        node = TestNode.start(directory.resolve("data"), Map.of());
        seed = directory.resolve("seed");
        client = UnibusClient.builder(node.http())
                .identity(Identity.create(seed))
                .stateless()
                .connect();
        queue = client.createRoom(
                Optional.of(new Subject("jobs")),
                RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 1 << 20)));
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        node.close();
    }

    @AfterEach
    void kill() throws InterruptedException {
        worker.destroyForcibly().waitFor();
    }

    private JobHandle runInWorker(String service) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        worker = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Worker.class.getName(),
                        node.http().toString(),
                        seed.toString(),
                        service)
                .start();
        JobHandle job = queue.jobs().submit(JobRequest.to(service).attempts(1).lease(Duration.ofHours(1)));
        assertThat(worker.inputReader(UTF_8).readLine()).isEqualTo("running");
        return job;
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit", "exit-on-thread", "close"})
    void endThatTheHandlerCausesCostsItsAttempt(String service) throws Exception {
        JobHandle job = runInWorker(service);

        assertThatThrownBy(() -> job.await(HangLimit.DURATION)).hasFieldOrPropertyWithValue("code", "abandoned");
    }

    @Test
    void sigtermCostsNoAttempt() throws Exception {
        JobHandle job = runInWorker("wait");

        worker.toHandle().destroy();
        queue.jobs().work("wait", again -> again.reply("done"));

        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("done");
    }

    @Test
    void resultThatCannotBeStoredIsNamed() throws Exception {
        JobHandle job = runInWorker("offline");

        worker.toHandle().destroy();

        assertThat(worker.getErrorStream())
                .asString(UTF_8)
                .contains("outcome of job " + job.id() + " (service offline, attempt 1)");
    }

    static final class Worker {
        private static final Thread MAIN = Thread.currentThread();
        private static final CountDownLatch OFFLINE = new CountDownLatch(1);

        public static void main(String[] args) {
            ClientListener listener = new ClientListener() {
                @Override
                public void onDisconnected(String reason) {
                    OFFLINE.countDown();
                }
            };
            try (UnibusClient own = UnibusClient.builder(URI.create(args[0]))
                    .identity(Path.of(args[1]))
                    .stateless()
                    .listener(listener)
                    .drainOnClose(Duration.ofSeconds(args[2].equals("offline") ? 10 : 1))
                    .connect()) {
                own.room("jobs").jobs().work(args[2], job -> handle(own, job));
                own.run();
            }
        }

        private static void handle(UnibusClient own, IncomingJob job) throws Exception {
            Polling.everyMillis(10)
                    .await(
                            "run() to have its shutdown hook",
                            () -> Stream.of(MAIN.getStackTrace())
                                    .anyMatch(frame -> frame.getMethodName().equals("join")));
            System.out.println("running");
            switch (job.service()) {
                case "exit" -> System.exit(2);
                case "exit-on-thread" -> {
                    FutureTask<String> step = new FutureTask<>(() -> job.step("tool", Worker::exit));
                    new Thread(step).start();
                    job.reply(step.get());
                }
                case "close" -> own.close();
                case "offline" -> {
                    own.suspend();
                    OFFLINE.await();
                }
                default -> new CountDownLatch(1).await();
            }
        }

        private static String exit() {
            System.exit(2);
            return "";
        }
    }
}
