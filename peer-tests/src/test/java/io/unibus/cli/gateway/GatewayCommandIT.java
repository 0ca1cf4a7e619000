package io.unibus.cli.gateway;

import static io.unibus.cli.call.ServiceScene.exitCode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.socket.ChannelStreams;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a shared gateway as a process: beside its command, in a container, and through a restart. */
@Timeout(value = 5 * HangLimit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class GatewayCommandIT {
    private static final List<String> SIGNALS = List.of("HUP", "INT", "QUIT", "USR1", "USR2", "TTIN", "WINCH", "TERM");
    private static final String IDLE = "echo $UNIBUS_GATEWAY; exec cat";

    /** Prints the socket and each signal, and exits with 7 at the end of its input. */
    private static final String REPORTER = """
            import os, signal, sys, threading
            signals = [signal.Signals["SIG" + name] for name in sys.argv[1].split()]
            assert signal.SIG_IGN not in map(signal.getsignal, signals)
            signal.pthread_sigmask(signal.SIG_BLOCK, signals)
            try: os.wait()
            except ChildProcessError: print(os.environ["UNIBUS_GATEWAY"], flush=True)
            threading.Thread(target=lambda: (sys.stdin.read(), os._exit(7))).start()
            while True: print(signal.sigwait(signals).name, flush=True)
            """;

    private final ServiceScene scene = new ServiceScene();

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void signalsToAllProcessesReachOnlyTheCommand() throws Exception {
        Process command = startReporterBy("env --default-signal setsid");
        Path socket = Path.of(line(command));
        ProcessHandle gateway = gatewayOf(command);

        sendSignals(-command.pid(), command);
        greet(socket);
        command.getOutputStream().close();

        assertThat(exitCode(command)).isEqualTo(7);
        awaitGone(gateway);
        assertThat(socket.getParent()).doesNotExist();
    }

    @Test
    void processOnePassesOnSignalsAndEndsAfterTheGateway() throws Exception {
        Process container = startReporterBy("env --default-signal setsid unshare --pid --kill-child --mount-proc");
        Path socket = Path.of(line(container));

        sendSignals(container.children().findFirst().orElseThrow().pid(), container);
        container.getOutputStream().close();

        assertThat(exitCode(container)).isEqualTo(7);
        assertThat(socket.getParent()).doesNotExist();
    }

    /** A gateway that is killed leaves its socket, and the jobs of the command wait for their leases. {@code timeout} stands for any init. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"$@\"; exit",
                "bash -c '\"$@\"; exit' inner \"$@\"; exit",
                "exec timeout 1h \"$@\"",
                "exec timeout 1h sh -c '\"$@\"; exit' inner \"$@\""
            })
    void containerEndsAfterTheGatewayOfACrashedCommand(String entryScript) throws Exception {
        Process container = startInContainer(
                entryScript, "echo $UNIBUS_GATEWAY; echo ${UNIBUS_PARENT_STAYS-none}; kill -s KILL $$");
        Path socket = Path.of(line(container));

        assertThat(line(container)).isEqualTo("none");
        assertThat(exitCode(container)).isEqualTo(137);
        assertThat(socket.getParent()).doesNotExist();
    }

    /** The scripts stand for a system, for a shell at a terminal, and for a program that starts the launcher among other work. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "printf systemd >/proc/1/comm; \"$@\" & echo $!; wait",
                "printf init >/proc/1/comm; \"$@\" & echo $!; wait",
                "set -m; \"$@\" & echo $!; wait",
                "timeout 1h sh -c 'echo $$; exec \"$@\"' inner \"$@\""
            })
    void launcherBecomesTheCommandInAContainerThatOutlivesIt(String entryScript) throws Exception {
        Process container = startInContainer(entryScript + "; cat", "echo $$; echo $UNIBUS_GATEWAY");

        String launcher = line(container);
        assertThat(line(container)).isEqualTo(launcher);
        Path directory = Path.of(line(container)).resolveSibling("");
        Polling.everyMillis(10).await("the removal of the socket", () -> Files.notExists(directory));
        container.getOutputStream().close();
        assertThat(exitCode(container)).isZero();
    }

    @Test
    void commandHasItsVariablesAndDescriptorsToItselfAndEndsWithAKilledGateway() throws Exception {
        String caller = "name=a jar=b LC_ALL=C UNIBUS_PROFILE_SECRET=s exec \"$0\" \"$@\" 3>&1 40>&1";
        String script = "echo $$ $name $jar $LC_ALL ${UNIBUS_PROFILE_SECRET-none} >&3; echo $UNIBUS_GATEWAY >&40;"
                + " exec cat >/dev/null 3>&- 40>&-";
        Process command = scene.startBy(List.of("bash", "-c", caller), "bob", "gateway", "--", "bash", "-c", script);

        assertThat(line(command)).isEqualTo(command.pid() + " a b C none");
        Path directory = Path.of(line(command)).resolveSibling("");
        assertThat(command.inputReader(UTF_8).readLine()).isNull();

        gatewayOf(command).destroyForcibly();
        assertThat(exitCode(command)).isEqualTo(143);
        Polling.everyMillis(10).await("the removal of the socket", () -> Files.notExists(directory));
    }

    @Test
    void commandDoesNotRunWithoutAGateway() throws Exception {
        Process command = scene.start("bob", "gateway --socket /absent/s", "--", "echo", "ran");

        assertThat(exitCode(command)).isEqualTo(78);
        assertThat(command.getInputStream()).isEmpty();
        assertThat(exitCode(scene.start("bob", "gateway", "--", "/absent"))).isEqualTo(78);
    }

    @Test
    void deletedSocketComesBackWithItsDirectory() throws Exception {
        Process command = scene.start("bob", "gateway", "--", "sh", "-c", "rm -r ${UNIBUS_GATEWAY%/*}; " + IDLE);
        Path socket = Path.of(line(command));
        ProcessHandle gateway = gatewayOf(command);

        Polling.everyMillis(10).await("the socket", () -> Files.exists(socket));
        greet(socket);

        command.destroyForcibly();
        awaitGone(gateway);
        assertThat(socket.getParent()).doesNotExist();
    }

    @Test
    void gatewayDrainsBesideTheNextOneUntilASecondSignal(@TempDir Path directory) throws Exception {
        BusRoom queue = scene.queue("jobs", 16 << 20);
        Path socket = directory.resolve("s");
        Process old = startAt(socket);
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            PipeProgram worker = programOn(channel);
            Json work = worker.open("work", "'room':'jobs','service':'sum','concurrency':2");
            JobHandle job = queue.jobs().submit(JobRequest.to("sum"));
            Json running = worker.item(work).get("stream").orElseThrow();
            queue.jobs().submit(JobRequest.to("sum"));
            worker.item(work);

            old.toHandle().destroy();
            assertThat(old.errorReader(UTF_8).lines().anyMatch(line -> line.contains("finishing what runs")))
                    .isTrue();
            greet(socket);
            startAt(socket);
            worker.tell("finish", running, "'text':'done'");
            assertThat(job.await(HangLimit.DURATION).attempt()).isOne();

            old.toHandle().destroy();
            assertThat(exitCode(old)).isEqualTo(143);
            greet(socket);
        }
    }

    private Process startInContainer(String entryScript, String script) throws IOException {
        return scene.startBy(
                List.of("unshare", "--pid", "--kill-child", "--mount-proc", "bash", "-c", entryScript, "entry"),
                "bob",
                "gateway",
                "--",
                "sh",
                "-c",
                script);
    }

    private Process startAt(Path socket) throws IOException {
        Process gateway = scene.start("bob", "gateway --grace 1h --socket " + socket);
        assertThat(line(gateway)).isEqualTo("gateway ready socket=" + socket);
        return gateway;
    }

    private Process startReporterBy(String caller) throws Exception {
        assumeTrue(shell(caller + " python3 --version") == 0, "this test needs Python, and: " + caller);
        return scene.startBy(
                List.of(caller.split(" ", -1)),
                "bob",
                "gateway",
                "--",
                "python3",
                "-c",
                REPORTER,
                String.join(" ", SIGNALS));
    }

    private static void sendSignals(long target, Process reporter) throws Exception {
        for (String signal : SIGNALS) {
            assertThat(shell("kill -s " + signal + " -- " + target)).isZero();
            assertThat(line(reporter)).isEqualTo("SIG" + signal);
        }
    }

    private static int shell(String script) throws Exception {
        return exitCode(new ProcessBuilder("sh", "-c", script).start());
    }

    private static ProcessHandle gatewayOf(Process command) {
        return ProcessHandle.allProcesses()
                .filter(one -> one.info().command().orElse("").endsWith("/java"))
                .filter(one -> one.info().commandLine().orElse("").contains("command.pid=" + command.pid() + " "))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitGone(ProcessHandle process) throws InterruptedException {
        ServiceScene.awaitGone(String.valueOf(process.pid()));
    }

    private static void greet(Path socket) throws Exception {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            programOn(channel).ask("hello", "");
        }
    }

    private static PipeProgram programOn(SocketChannel channel) {
        return new PipeProgram(ChannelStreams.output(channel), ChannelStreams.input(channel));
    }

    private static String line(Process process) throws IOException {
        return Objects.requireNonNull(process.inputReader(UTF_8).readLine(), "the process has ended");
    }
}
