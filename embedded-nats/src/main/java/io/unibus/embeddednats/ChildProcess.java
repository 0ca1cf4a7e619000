package io.unibus.embeddednats;

import io.unibus.embeddednats.NatsServerException.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of nats-server. The program starts behind a gate: a shell that waits for a line from the JVM, which the JVM
 * writes once the {@link ParentDeathGuard} knows the process. So the JVM cannot die and leave a child that the guard
 * does not know.
 */
final class ChildProcess {
    private static final Logger log = LoggerFactory.getLogger(ChildProcess.class);
    /**
     * The shell's script. It compares its parent's pid in case the JVM died after it had opened the gate and before
     * setpriv had set the parent-death signal.
     */
    private static final String GATE =
            "umask 077; read -r go && [ \"$go\" = go ] && [ \"$PPID\" = \"$0\" ] && exec \"$@\" </dev/null; exit 125";

    private static final int CANNOT_EXECUTE = 126;
    private static final int NOT_FOUND = 127;
    private static final Set<String> ENVIRONMENT_KEPT =
            Set.of("PATH", "TZ", "GOMAXPROCS", "GOMEMLIMIT", "GOGC", "GODEBUG", "GOTRACEBACK");

    private final Process process;
    private final ProcessIdentity identity;
    private final ChildOutput output;

    private ChildProcess(Process process, ProcessIdentity identity, ChildOutput output) {
        this.process = process;
        this.identity = identity;
        this.output = output;
    }

    /**
     * Starts the child. Must be called from a thread that outlives the child: the kernel ends the child when that
     * thread ends.
     */
    static ChildProcess launch(
            InstalledBinary binary,
            RunDirectory files,
            LauncherPrograms launchers,
            ParentDeathGuard guard,
            Consumer<LogLine> lines) {
        ProcessBuilder builder = new ProcessBuilder(command(binary, files, launchers))
                .directory(files.root().toFile())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.PIPE);
        // The JVM's environment may hold secrets that the server does not need.
        builder.environment().keySet().removeIf(name -> !isKept(name));
        HeapGrowth.addTo(builder.environment());
        try {
            Process process = builder.start();
            ProcessIdentity identity = new ProcessIdentity(
                    process.pid(), ProcessIdentity.startTimeOf(process.pid()).orElse(0L), binary.executable());
            guard.watch(identity);
            openGate(process);
            return new ChildProcess(process, identity, ChildOutput.drain(process, lines));
        } catch (IOException e) {
            throw new NatsServerException(
                    Reason.BINARY_UNUSABLE, "cannot start " + binary.executable() + ": " + e.getMessage(), e);
        }
    }

    static boolean isKept(String variable) {
        return ENVIRONMENT_KEPT.contains(variable);
    }

    private static List<String> command(InstalledBinary binary, RunDirectory files, LauncherPrograms launchers) {
        List<String> command = new ArrayList<>();
        launchers
                .setpriv()
                .ifPresent(setpriv -> command.addAll(List.of(setpriv.toString(), "--pdeathsig", "TERM", "--")));
        String jvm = Long.toString(ProcessHandle.current().pid());
        command.addAll(List.of(launchers.shell().toString(), "-c", GATE, jvm));
        launchers.setsid().ifPresent(setsid -> command.add(setsid.toString()));
        command.addAll(
                List.of(binary.executable().toString(), "-c", files.configFile().toString()));
        return command;
    }

    private static void openGate(Process process) {
        try (OutputStream gate = process.getOutputStream()) {
            gate.write("go\n".getBytes(StandardCharsets.US_ASCII));
        } catch (IOException ended) {
            log.debug("nats-server ended during its launch: {}", ended.getMessage());
        }
    }

    long pid() {
        return identity.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    ChildOutput output() {
        return output;
    }

    /** Runs the action on some thread when the child has ended. */
    void onExit(Runnable action) {
        var unused = process.onExit().thenRun(action);
    }

    /** Waits at most that long for the child to end. Returns whether it has ended. */
    boolean awaitExit(long millis) throws InterruptedException {
        return process.waitFor(Math.max(0, millis), TimeUnit.MILLISECONDS);
    }

    /** Sends SIGUSR2: the server hands over its Raft leaderships, disconnects its clients and ends. */
    void enterLameDuckMode() {
        try {
            if (identity.isRunning()) {
                ProcessBuilder kill = new ProcessBuilder("/bin/sh", "-c", "kill -USR2 \"$0\"", Long.toString(pid()))
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD);
                kill.environment().clear();
                kill.start();
            }
        } catch (IOException e) {
            log.warn("cannot hand over leaderships before the stop: {}", e.getMessage());
        }
    }

    /**
     * Sends SIGTERM. Uses the handle because {@link Process#destroy} also closes the child's output, and a child that
     * writes to a closed pipe dies of it.
     */
    void terminate() {
        boolean ignored = process.toHandle().destroy();
    }

    /** Sends SIGKILL. */
    void kill() {
        boolean ignored = process.toHandle().destroyForcibly();
    }

    /** Returns how the child ended, as text for operators. Call it only after the end. */
    String exitDescription() {
        int code = process.exitValue();
        String how =
                code > 128 ? "was ended by signal " + (code - 128) + signalName(code - 128) : "ended with code " + code;
        return "nats-server (pid " + pid() + ") " + how;
    }

    boolean hasSucceeded() {
        return process.exitValue() == 0;
    }

    /**
     * Returns whether the child exited because it cannot run: it refused its configuration, or could not be executed.
     * The same start would fail again.
     */
    boolean refusedToRun() {
        int code = process.exitValue();
        return code == 1 || couldNotBeExecuted();
    }

    boolean couldNotBeExecuted() {
        int code = process.exitValue();
        return code == CANNOT_EXECUTE || code == NOT_FOUND;
    }

    private static String signalName(int signal) {
        return switch (signal) {
            case 2 -> " (INT)";
            case 6 -> " (ABRT)";
            case 9 -> " (KILL)";
            case 11 -> " (SEGV)";
            case 15 -> " (TERM)";
            default -> "";
        };
    }
}
