package io.unibus.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.json.Json;
import io.unibus.node.TestNode;
import io.unibus.protocol.Endpoint;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops, signals and kills the parent of a gateway. The test speaks through that program's pipes, and so also holds them open. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class GatewayProgramIT {
    private static final String PROGRAM = """
            import os, signal, subprocess, sys
            os.setsid()
            for number in signal.SIGTERM, signal.SIGINT, signal.SIGHUP:
                signal.signal(number, lambda *_: None)
            if sys.argv[1] == "true":
                os.environ["GATEWAY_IGNORE_SIGNALS"] = "1"
            subprocess.run([*sys.argv[2:], "gateway", "--stdio"], start_new_session=sys.argv[1] == "true")
            """;

    private static Path seed;
    private static Endpoint aliceEndpoint;
    private static TestNode node;
    private static UnibusClient bob;

    private final List<ProcessHandle> processes = new ArrayList<>();
    private Process program;
    private ProcessHandle child;
    private PipeProgram alice;

    @BeforeAll
    static void startNode(@TempDir Path directory) throws IOException {
        node = TestNode.start(directory.resolve("data"), Map.of());
        bob = UnibusClient.builder(node.http())
                .identity(Identity.create(directory.resolve("bob.seed")))
                .stateless()
                .connect();
        seed = directory.resolve("alice.seed");
        aliceEndpoint = Identity.create(seed).endpoint();
    }

    @AfterAll
    static void stopNode() throws Exception {
        bob.close();
        node.close();
    }

    @AfterEach
    void killProcesses() {
        processes.forEach(ProcessHandle::destroyForcibly);
    }

    /** Starts a program whose gateway is behind a script. */
    private void start(boolean isDetached) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        "python3",
                        "-c",
                        PROGRAM,
                        String.valueOf(isDetached),
                        "sh",
                        "-c",
                        "trap : TERM INT HUP; \"$@\"; exit",
                        "wrapper",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "io.unibus.node.cli.Main")
                .redirectError(Path.of(seed + ".log").toFile());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().put("UNIBUS_URL", node.http().toString());
        builder.environment().put("UNIBUS_IDENTITY", seed.toString());
        // Java closes the pipes of a process that ends, so these belong to others.
        List<Process> pipeline =
                ProcessBuilder.startPipeline(List.of(new ProcessBuilder("cat"), builder, new ProcessBuilder("cat")));
        pipeline.forEach(process -> processes.add(process.toHandle()));
        program = pipeline.get(1);
        alice = new PipeProgram(
                pipeline.get(0).getOutputStream(), pipeline.get(2).getInputStream());
        assertThat(alice.ask("hello", "").text("endpoint")).contains(aliceEndpoint.nkey());
        child = program.children().findFirst().orElseThrow();
        program.descendants().forEach(processes::add);
    }

    private static void signal(String name, long target) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -s " + name + " -- " + target)
                        .start()
                        .waitFor())
                .isZero();
    }

    private BusRoom queue(String subject) throws Exception {
        alice.ask("rooms.create", "'subject':'" + subject + "','queue':true");
        alice.ask(
                "members.invite",
                "'room':'" + subject + "','endpoint':'" + bob.endpoint().nkey() + "'");
        return bob.room(subject);
    }

    private Json take(Json service) throws InterruptedException {
        return alice.item(service).get("stream").orElseThrow();
    }

    /** Starts a gateway whose command sets traps, prints the socket, and waits. It prints USR1 at that signal. */
    private Process startWithCommand(String atTerm, Path temporary) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "io.unibus.node.cli.Main",
                "gateway",
                "--url=" + node.http(),
                "--identity=" + seed,
                "--",
                "sh",
                "-c",
                "trap 'echo USR1' USR1; trap '" + atTerm + "' TERM; echo $UNIBUS_GATEWAY; while sleep 0.1; do :; done");
        builder.environment().put("TMPDIR", temporary.toString());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process gateway = builder.redirectError(Path.of(seed + ".log").toFile()).start();
        processes.add(gateway.toHandle());
        return gateway;
    }

    @Test
    void killedGatewayEndsItsCommandAndLeavesNothingInTmpdir(@TempDir(factory = ShortPath.class) Path temporary)
            throws Exception {
        Process gateway = startWithCommand(": > $TMPDIR/ended; exit", temporary);
        Path directory = Path.of(gateway.inputReader().readLine()).resolveSibling("");
        gateway.children().forEach(processes::add);
        assertThat(directory).hasParent(temporary);
        signal("USR1", gateway.pid()); // which is passed on only when the command is guarded
        assertThat(gateway.inputReader().readLine()).isEqualTo("USR1");

        signal("KILL", gateway.pid());

        Polling.everyMillis(20).await("the command's end", () -> Files.exists(temporary.resolve("ended")));
        Polling.everyMillis(20).await("the directory's removal", () -> Files.notExists(directory));
    }

    /** Makes a directory whose path is short enough for a socket on every system. */
    static final class ShortPath implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            return Files.createTempDirectory(Path.of("/tmp"), "junit");
        }
    }

    @Test
    void commandGetsTheSocketAndTheSignalsAndGivesItsExitCode(@TempDir Path temporary) throws Exception {
        Path tooLong = Files.createDirectory(temporary.resolve("x".repeat(100)));
        Process gateway = startWithCommand("test -S $UNIBUS_GATEWAY && exit 7", tooLong);
        Path socket = Path.of(gateway.inputReader().readLine());
        gateway.children().forEach(processes::add);

        signal("USR1", gateway.pid());
        assertThat(gateway.inputReader().readLine()).isEqualTo("USR1");
        signal("TERM", gateway.pid());

        assertThat(gateway.waitFor()).isEqualTo(7);
        assertThat(socket.getParent()).doesNotExist();
    }

    @Test
    void frozenProgramLosesItsJobsAndCallsAndIsBackWhenItThaws() throws Exception {
        start(true);
        BusRoom room = queue("frozen");
        Json work = alice.open("work", "'room':'frozen','service':'build','confirms_end':true");
        JobHandle job = room.jobs().submit(JobRequest.to("build").lease(Duration.ofSeconds(3)));
        Json attempt = take(work);
        room.jobs().work("build", again -> again.reply("Bob"));
        Json service = alice.open("serve", "'room':'frozen','service':'ask'");
        CallRequest ask = CallRequest.to("ask").timeout(HangLimit.DURATION);
        CompletableFuture<CallReply> running = room.requestAsync(ask.waitForWorker(true));
        Json handler = take(service);

        signal("STOP", program.pid());
        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("Bob");
        assertThatThrownBy(() -> room.request(ask))
                .isInstanceOfSatisfying(
                        CallException.class, e -> assertThat(e.code()).isEqualTo("no-worker"));
        CompletableFuture<CallReply> waiting = room.requestAsync(ask.waitForWorker(true));

        signal("CONT", program.pid());
        alice.notification(attempt, "cancelled");
        alice.tell("finish", handler, "'text':'kept'");
        alice.tell("finish", take(service), "'text':'back'");
        assertThat(running.get().text()).isEqualTo("kept");
        assertThat(waiting.get().text()).isEqualTo("back");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void gatewayOutlastsSignalsToAllAndAShortStopButNotItsProgram(boolean isDetached) throws Exception {
        start(isDetached);
        BusRoom room = queue("signals-" + isDetached);
        Json work = alice.open("work", "'room':'signals-" + isDetached + "','service':'build'");
        Json events = alice.open("events", "");

        for (String name : List.of("TERM", "INT", "HUP")) {
            signal(name, -(isDetached ? child.pid() : program.pid()));
        }
        signal("STOP", program.pid());
        assertThat(alice.of(work).poll(1, TimeUnit.SECONDS)).isNull();
        signal("CONT", program.pid());

        JobHandle job = room.jobs().submit(JobRequest.to("build"));
        alice.tell("finish", take(work), "'text':'built'");
        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("built");
        assertThat(alice.of(events)).noneMatch(event -> event.toString().contains("disconnected"));

        signal("KILL", program.pid());
        assertThat(alice.errorCode(work)).isEqualTo("closed");
        processes.get(2).onExit().get(); // which has read the end of the gateway's output
    }
}
