package io.unibus.node.cli;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ExitWaits;
import io.unibus.cli.terminal.ProcessSignals;
import io.unibus.cli.terminal.StandardOutput;
import io.unibus.node.Node;
import io.unibus.node.NodeLogging;
import io.unibus.store.thread.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs a node as the whole of this process: with its shutdown hook, its signals and its exit code. */
final class NodeProcess {
    private NodeProcess() {}

    /**
     * Runs a node until it is asked to stop or fails. After a signal the node shuts down in order and the process exits with 0.
     *
     * @param stopWhenReady whether to stop as soon as the node serves
     * @return the exit code
     */
    static int run(Node node, boolean stopWhenReady) {
        AtomicInteger exitCode = new AtomicInteger(ExitCode.OK.code());
        Thread hook = new Thread(
                () -> {
                    haltAfter(node.stopLimit().plus(ExitWaits.MESSAGE_LIMIT), exitCode);
                    try {
                        node.stop();
                        NodeLogging.flush();
                    } finally {
                        Runtime.getRuntime().halt(exitCode.get());
                    }
                },
                "shutdown-hook");
        Runtime.getRuntime().addShutdownHook(hook);
        Thread.setDefaultUncaughtExceptionHandler(node::threadFailed);
        try {
            ProcessSignals.handle("HUP", node::reload);
            String ready = node.start();
            AtomicBoolean lost = new AtomicBoolean();
            ExitWaits.print(() -> {
                System.out.println(ready);
                lost.set(StandardOutput.isLost());
            });
            if (stopWhenReady) {
                exitCode.set((lost.get() ? ExitCode.UNEXPECTED : ExitCode.OK).code());
            } else {
                node.tellSharedHandles();
                node.awaitEnd();
            }
        } catch (FatalException e) {
            if (!node.isStopping()) {
                exitCode.set(e.exitCode().code());
                if (e.exitCode() == ExitCode.SOFTWARE) {
                    haltAfterFailure(node, e, exitCode);
                }
                throw e;
            }
        } catch (RuntimeException | Error e) {
            if (!node.isStopping()) {
                exitCode.set(ExitCode.UNEXPECTED.code());
                throw e;
            }
        } finally {
            haltAfter(node.stopLimit().plus(ExitWaits.MESSAGE_LIMIT), exitCode);
            node.stop();
            haltAfter(ExitWaits.MESSAGE_LIMIT, exitCode); // only the failure is reported after this
        }
        return exitCode.get();
    }

    /** Halts the process after a time limit if it has not ended by then, even if its threads are blocked. */
    private static void haltAfter(Duration limit, AtomicInteger exitCode) {
        Thread watchdog = DaemonThreads.create("shutdown-watchdog", () -> {
            ExitWaits.await(new CountDownLatch(1), limit);
            Runtime.getRuntime().halt(exitCode.get());
        });
        watchdog.start();
    }

    /** Stops the node and halts. Prints the failure itself: the classes that usually report it may not be loadable any more. */
    private static void haltAfterFailure(Node node, FatalException failure, AtomicInteger exitCode) {
        haltAfter(node.stopLimit().plus(ExitWaits.MESSAGE_LIMIT), exitCode);
        System.err.println("unibus: " + failure.getMessage());
        try {
            node.stop();
        } finally {
            Runtime.getRuntime().halt(failure.exitCode().code());
        }
    }
}
