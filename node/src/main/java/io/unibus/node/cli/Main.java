package io.unibus.node.cli;

import io.unibus.node.Node;
import io.unibus.node.NodeLogging;
import io.unibus.node.host.ExitCode;
import io.unibus.node.host.FatalException;
import io.unibus.protocol.JavaCrypto;
import io.unibus.store.snapshot.ProgressListener;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** The program's entry point. Registers the shutdown hook, of which a process has at most one. */
public final class Main {
    /** Longest time that interrupted work may take to remove unfinished files. */
    private static final Duration END_LIMIT = Duration.ofSeconds(2);
    /** Longest time that printing a message may take: a stopped terminal accepts none. */
    private static final Duration MESSAGE_LIMIT = Duration.ofSeconds(5);

    private Main() {}

    public static void main(String[] args) {
        JavaCrypto.prefer();
        if (args.length > 0 && args[0].equals("node")) {
            LibraryPreloader.start();
        }
        PathEncoding.problem(args).ifPresent(problem -> {
            System.err.println("unibus: " + problem);
            System.exit(ExitCode.CONFIGURATION.code());
        });
        int exitCode = RootCommand.commandLineFor(args).execute(args);
        NodeLogging.flush();
        endHttpClients();
        System.exit(exitCode == 0 && isOutputLost() ? ExitCode.UNEXPECTED.code() : exitCode);
    }

    /**
     * Interrupts the selector threads of Java's HTTP clients, which cannot be closed before Java 21. Java delays its exit by 300 ms
     * while any thread waits in native code.
     */
    private static void endHttpClients() {
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("HttpClient-"))
                .forEach(Thread::interrupt);
    }

    /** Returns whether standard output has failed, as on a full disk, and reports it on standard error if so. */
    private static boolean isOutputLost() {
        boolean lost = System.out.checkError();
        if (lost && !isOutputPiped()) {
            System.err.println(
                    "unibus: cannot write to standard output, so the output is incomplete: check where it goes,"
                            + " and whether there is space");
        }
        return lost;
    }

    /** Returns whether standard output is a pipe, which fails only when its reader has enough, as {@code head} does. */
    private static boolean isOutputPiped() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString().startsWith("pipe:");
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Runs a node until it is asked to stop or fails. After a signal the node shuts down in order and the process exits with 0.
     *
     * @param stopWhenReady whether to stop as soon as the node serves
     * @return the exit code
     */
    static int runNode(Node node, boolean stopWhenReady) {
        AtomicInteger exitCode = new AtomicInteger(ExitCode.OK.code());
        Thread hook = new Thread(
                () -> {
                    haltAfter(node.stopLimit().plus(MESSAGE_LIMIT), exitCode);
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
            HangupSignal.handle(node::reload);
            String ready = node.start();
            AtomicBoolean lost = new AtomicBoolean();
            print(() -> {
                System.out.println(ready);
                lost.set(isOutputLost());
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
            haltAfter(node.stopLimit().plus(MESSAGE_LIMIT), exitCode);
            node.stop();
            haltAfter(MESSAGE_LIMIT, exitCode); // only the failure is reported after this
        }
        return exitCode.get();
    }

    /** Halts the process after a time limit if it has not ended by then, even if its threads are blocked. */
    private static void haltAfter(Duration limit, AtomicInteger exitCode) {
        Thread watchdog = new Thread(
                () -> {
                    await(new CountDownLatch(1), limit);
                    Runtime.getRuntime().halt(exitCode.get());
                },
                "shutdown-watchdog");
        watchdog.setDaemon(true);
        watchdog.start();
    }

    /** Stops the node and halts. Prints the failure itself: the classes that usually report it may not be loadable any more. */
    private static void haltAfterFailure(Node node, FatalException failure, AtomicInteger exitCode) {
        haltAfter(node.stopLimit().plus(MESSAGE_LIMIT), exitCode);
        System.err.println("unibus: " + failure.getMessage());
        try {
            node.stop();
        } finally {
            Runtime.getRuntime().halt(failure.exitCode().code());
        }
    }

    /** A long-running task. It must end when the progress listener throws, or when its thread is interrupted. */
    interface Work {
        /** Returns the exit code. */
        int run(ProgressListener progress);
    }

    /**
     * Runs a long task. If a signal ends the process first, interrupts the task and prints that, and what to do next.
     *
     * @param err where messages go, and the progress if standard error is a terminal
     * @param ifInterrupted the message for an interrupted task: what is its state, and what to do next
     */
    static int runWork(PrintWriter err, String ifInterrupted, Work work) {
        return runWork(err, ifInterrupted, END_LIMIT, work);
    }

    /**
     * Runs a long task as above, with a time limit of its own for its end.
     *
     * @param endLimit longest time between a signal and the end of the task
     */
    static int runWork(PrintWriter err, String ifInterrupted, Duration endLimit, Work work) {
        Thread worker = Thread.currentThread();
        ProgressListener shown = ProgressLine.onTerminal(err);
        CountDownLatch ended = new CountDownLatch(1);
        Thread hook = new Thread(
                () -> {
                    worker.interrupt();
                    await(ended, endLimit);
                    print(() -> {
                        err.println();
                        err.println("unibus: interrupted. " + ifInterrupted);
                        err.flush();
                    });
                },
                "shutdown-hook");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return work.run((step, done, total) -> {
                if (worker.isInterrupted()) {
                    throw new CancellationException("asked to end");
                }
                shown.at(step, done, total);
            });
        } finally {
            ended.countDown();
            removeOrAwait(hook);
        }
    }

    private static void await(CountDownLatch ended, Duration limit) {
        try {
            var unused = ended.await(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Prints on a thread of its own, for a limited time: a stopped terminal blocks writes, and must not block the exit. */
    private static void print(Runnable lines) {
        CountDownLatch printed = new CountDownLatch(1);
        Thread printer = new Thread(
                () -> {
                    lines.run();
                    printed.countDown();
                },
                "message");
        printer.setDaemon(true);
        printer.start();
        await(printed, MESSAGE_LIMIT);
    }

    /** Removes the shutdown hook. If it runs already, waits until it ends the process, so that nothing else is printed. */
    private static void removeOrAwait(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            new Semaphore(0).acquireUninterruptibly();
        }
    }
}
