package io.unibus.cli.gateway;

import io.unibus.cli.call.ProcessTree;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ProcessSignals;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A user's worker that shares the input and output of this process, but does not get its terminal's signals. All its processes end
 * when it is closed, and when this process dies.
 */
public final class WorkerProcess implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private final ProcessTree tree;

    private WorkerProcess(ProcessTree tree) {
        this.tree = tree;
    }

    /** Throws a {@link FatalException} if there is no such program. */
    public static void requireProgram(String name) {
        if (ProcessTree.findProgram(name).isEmpty()) {
            throw cannotRun(name, null);
        }
    }

    /** Starts a command without a shell, with changes to the variables that it inherits. */
    public static WorkerProcess start(List<String> command, Consumer<Map<String, String>> environment) {
        try {
            return new WorkerProcess(ProcessTree.startInheriting(command, environment));
        } catch (IOException e) {
            throw cannotRun(command.get(0), e);
        }
    }

    private static FatalException cannotRun(String name, @Nullable IOException cause) {
        return new FatalException(
                ExitCode.CONFIGURATION,
                "cannot run '" + name + "': name an executable file or a program on the PATH, and then its arguments,"
                        + " as in `-- python3 worker.py`",
                cause);
    }

    /** Passes on the command's exit code when there is one. */
    public void onExit(IntConsumer action) {
        var unused = tree.command().onExit().thenAccept(process -> action.accept(process.exitValue()));
    }

    /** Sends a signal, like {@code INT}, to the command alone. */
    public void signal(String name) {
        ProcessSignals.send(name, tree.command());
    }

    /**
     * Sends SIGTERM, and returns whether all processes have ended in time. Children get it only after their parents have ended: a job
     * may need the programs that it has started, and a wrapper such as a shell dies without passing it on.
     */
    public boolean drain(Duration limit, BooleanSupplier isCutShort) {
        long deadline = System.nanoTime() + limit.toNanos();
        for (List<ProcessHandle> generation : generations()) {
            generation.forEach(ProcessHandle::destroy);
            while (generation.stream().anyMatch(WorkerProcess::isRunning)) {
                if (isCutShort.getAsBoolean() || System.nanoTime() - deadline > 0) {
                    return false;
                }
                LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
            }
        }
        return true;
    }

    private List<List<ProcessHandle>> generations() {
        List<List<ProcessHandle>> all = new ArrayList<>();
        List<ProcessHandle> next = List.of(tree.command().toHandle());
        while (!next.isEmpty()) {
            all.add(next);
            next = next.stream().flatMap(ProcessHandle::children).toList();
        }
        return all;
    }

    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive()
                && ProcessStatus.of(process.pid())
                        .filter(ProcessStatus::isZombie)
                        .isEmpty();
    }

    @Override
    public void close() {
        tree.close();
    }
}
