package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the programs in {@code client/examples} from their sources as processes, against a node that lets only its users
 * in.
 */
final class ClientExamplesIT {
    private static final Path EXAMPLES = Path.of("..", "client", "examples").toAbsolutePath();
    private static final Path JAR =
            Path.of("..", "node", "target", "unibus.jar").toAbsolutePath();

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private TestNode node;

    @BeforeEach
    void start() {
        node = TestNode.start(directory.resolve("data"), Map.of(NodeOption.BUS_AUTH, "enforce"));
    }

    @AfterEach
    void stop() {
        processes.forEach(Process::destroyForcibly);
        node.close();
    }

    @Test
    void aBotAnswersAHostWhoseRoomTakesLines() throws Exception {
        String alice = user("alice");
        String bob = user("bob");

        Path profile = directory.resolve("bob");
        Profile.create(profile, Identity.load(directory.resolve("bob.seed")), List.of(node.http()), List.of());
        Example bot = example("EchoBot", Map.of("UNIBUS_PROFILE", profile.toString()), List.of(alice));
        String greeting = example("RoomHost", "alice.seed", bob).await();
        assertThat(greeting).containsPattern("(?m)^guest: echo: hello$");
        Matcher room = Pattern.compile("room (g[0-9a-z]{26})\n").matcher(greeting);
        assertThat(room.find()).as(greeting).isTrue();
        Example publisher = example("LinePublisher", "alice.seed", room.group(1));
        publisher
                .process()
                .getOutputStream()
                .write("build 17 is green\nbuild 18 is not\n".getBytes(StandardCharsets.UTF_8));

        assertThat(publisher.await().lines()).containsExactly("stored by a quorum", "stored by a quorum");
        bot.end();
    }

    @Test
    void theBotOfTheReadmeAnswersACall() throws Exception {
        user("bob");
        Path seed = directory.resolve("bob.seed");
        Path profile = directory.resolve("bob");
        Profile.create(profile, Identity.load(seed), List.of(node.http()), List.of());
        try (UnibusClient bob = UnibusClient.connect(node.http(), seed)) {
            BusRoom room = bob.createRoom(Optional.of(new Subject("team.chat")), RoomPolicy.DEFAULT);
            CountDownLatch serves = new CountDownLatch(1);
            room.onPresence(event -> {
                if (!event.instance().services().isEmpty()) {
                    serves.countDown();
                }
            });
            Example bot = example("AnswerBot", Map.of("UNIBUS_PROFILE", profile.toString()), List.of());
            assertThat(serves.await(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();

            assertThat(room.request("ask", "Why?").text()).isEqualTo("You asked: Why?");
            bot.end();
        }
    }

    @Test
    void theWorkerOfTheReadmePaysAnApprovedRefund() throws Exception {
        user("bob");
        Path seed = directory.resolve("bob.seed");
        Path profile = directory.resolve("bob");
        Profile.create(profile, Identity.load(seed), List.of(node.http()), List.of());
        try (UnibusClient bob = UnibusClient.connect(node.http(), seed)) {
            HistoryPolicy history = new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES);
            BusRoom room = bob.createRoom(Optional.of(new Subject("team.jobs")), RoomPolicy.DEFAULT.withQueue(history));
            Example worker = example("RefundWorker", Map.of("UNIBUS_PROFILE", profile.toString()), List.of());
            JobHandle job = room.jobs().submit("refund", "4800");
            Polling.everyMillis(50).await("the question", () -> job.question().isPresent());

            job.answer("Yes");

            assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("4320");
            assertThat(worker.output()).content().containsOnlyOnce("paid 4320");
            worker.end();
        }
    }

    @Test
    void anOrchestratorThatIsKilledGoesOnWithItsJobs() throws Exception {
        Endpoint alice = new Endpoint(user("alice"));
        user("bob");
        String one = Files.writeString(directory.resolve("one.txt"), "a b c").toString();
        String two = Files.writeString(directory.resolve("two.txt"), "d e").toString();
        try (UnibusClient bob = UnibusClient.connect(node.http(), directory.resolve("bob.seed"))) {
            HistoryPolicy history = new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES);
            BusRoom room = bob.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(history));
            room.invite(alice);
            CountDownLatch submitted = new CountDownLatch(2);
            CountDownLatch gone = new CountDownLatch(1);
            room.jobs().work("summarize", job -> {
                submitted.countDown();
                gone.await();
                job.reply(job.text().split(" ", -1).length + " words");
            });
            Example killed = example("Orchestrator", "alice.seed", room.id().value(), one, two);
            assertThat(submitted.await(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(killed.process().destroyForcibly().waitFor(HangLimit.SECONDS, TimeUnit.SECONDS))
                    .isTrue();

            gone.countDown();
            String printed = example("Orchestrator", "alice.seed", room.id().value(), one, two)
                    .await();

            assertThat(printed.lines()).containsExactly(one + ": 3 words", two + ": 2 words");
            assertThat(room.jobs().list(EnumSet.allOf(JobPhase.class), 10)).hasSize(2);
        }
        assertThat(Files.readAllLines(EXAMPLES.resolve("Orchestrator.java"))).hasSizeLessThan(40);
    }

    /** Makes an identity in a file, and puts it on the allowlist. Returns its endpoint. */
    private String user(String name) {
        Identity identity = Identity.create(directory.resolve(name + ".seed"));
        node.addUser(identity, name, UserRole.MEMBER);
        return identity.endpoint().nkey();
    }

    private Example example(String name, String seed, String... arguments) throws IOException {
        List<String> words = new ArrayList<>(
                List.of(node.http().toString(), directory.resolve(seed).toString()));
        words.addAll(List.of(arguments));
        return example(name, Map.of(), words);
    }

    private Example example(String name, Map<String, String> variables, List<String> arguments) throws IOException {
        Path output = directory.resolve(name + ".out");
        Path errors = directory.resolve(name + ".err");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                JAR.toString(),
                EXAMPLES.resolve(name + ".java").toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(variables);
        Process process = builder.redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        processes.add(process);
        return new Example(name, process, output, errors);
    }

    /** A program that runs, or has run. */
    private record Example(String name, Process process, Path output, Path errors) {
        /** Waits until the program ends by itself, and returns what it has printed. */
        String await() throws IOException, InterruptedException {
            process.getOutputStream().close();
            if (!process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new AssertionError(name + " has not ended well: " + Files.readString(errors));
            }
            return Files.readString(output);
        }

        /** Asks the program to end, as Ctrl-C does, and waits until it has. */
        void end() throws IOException, InterruptedException {
            assertThat(process.isAlive())
                    .as(name + ": " + Files.readString(errors))
                    .isTrue();
            process.destroy();
            assertThat(process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS))
                    .as(name + " ends when it is asked to")
                    .isTrue();
        }
    }
}
