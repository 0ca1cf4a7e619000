package io.unibus.cli.gateway;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.thread.DaemonThreads;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** The process of {@code bin/unibus} that has started this gateway aside, and becomes its command once the gateway is ready. */
final class LauncherProcess {
    private static final String PROPERTY = "unibus.command.pid";

    private final Optional<ProcessHandle> process;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private LauncherProcess(Optional<ProcessHandle> process) {
        this.process = process;
    }

    /** Returns empty if the gateway must start its command itself. */
    static Optional<LauncherProcess> find() {
        return Optional.ofNullable(Long.getLong(PROPERTY)).map(pid -> new LauncherProcess(ProcessHandle.of(pid)));
    }

    /**
     * Waits for the end of the process, which may come before the gateway has connected. If the gateway fails first, it ends the
     * command, and throws that failure.
     *
     * @param reportReady lets the launcher become the command
     */
    void await(Gateway gateway, CommandGuard guard, Runnable reportReady) {
        DaemonThreads.start("command-watch", () -> {
            process.ifPresent(ProgramWatch::awaitEnd);
            ended.complete(true);
        });
        awaitEndOr(gateway::awaitConnection);
        if (process.isEmpty() || ended.isDone()) {
            return;
        }
        guard.watch(process.get().pid(), ended);
        reportReady.run();
        try {
            awaitEndOr(gateway::awaitEnd);
        } catch (RuntimeException e) {
            // Whoever waits for the command may not read what comes after its end.
            System.err.println("unibus: the gateway has failed, so its command gets SIGTERM: "
                    + PrintableText.of(String.valueOf(e.getMessage())));
            stop(process.get());
            throw e;
        }
    }

    private void awaitEndOr(Runnable wait) {
        CompletableFuture<Void> other =
                CompletableFuture.runAsync(wait, task -> DaemonThreads.start("gateway-end", task));
        try {
            CompletableFuture.anyOf(ended, other).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    private void stop(ProcessHandle command) {
        command.destroy();
        if (!ended.completeOnTimeout(false, GatewayChild.STOP_SECONDS, TimeUnit.SECONDS)
                .join()) {
            command.destroyForcibly();
        }
    }
}
