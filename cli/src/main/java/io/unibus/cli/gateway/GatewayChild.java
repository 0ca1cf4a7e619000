package io.unibus.cli.gateway;

import io.unibus.cli.program.ChildPrograms;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ProcessSignals;
import io.unibus.cli.terminal.UserLocale;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.thread.DaemonThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * The command of {@code unibus gateway -- COMMAND} where no launcher becomes it, as with {@code java -jar}. It gets the signals of this
 * process, which ends after it.
 */
final class GatewayChild {
    /** Java needs SIGQUIT and SIGUSR2 itself. */
    private static final List<String> SIGNALS = List.of("HUP", "INT", "TERM", "USR1");

    /** The time between SIGTERM and SIGKILL for the command of a gateway that has failed. */
    static final int STOP_SECONDS = 30;

    private final Process process;

    private GatewayChild(Process process) {
        this.process = process;
    }

    static GatewayChild start(List<String> command, Path socket, CommandGuard guard) {
        ProcessBuilder builder = ChildPrograms.builder(command).inheritIO();
        UserLocale.restoreIn(builder.environment());
        builder.environment().put("UNIBUS_GATEWAY", socket.toAbsolutePath().toString());
        // The gateway has found its identity. Without the secret, a library would refuse an empty variable.
        builder.environment().remove("UNIBUS_PROFILE", "");
        builder.environment().remove("UNIBUS_IDENTITY", "");
        CompletableFuture<GatewayChild> child = new CompletableFuture<>();
        SIGNALS.forEach(name -> ProcessSignals.handle(name, () -> child.join().pass(name)));
        try {
            Process process = builder.start();
            guard.watch(process.pid(), process.onExit());
            child.complete(new GatewayChild(process));
            return child.join();
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "cannot run " + command.get(0) + ": check that it is on the PATH, and executable",
                    e);
        }
    }

    private void pass(String signal) {
        if (!(signal.equals("INT") && ProcessStatus.isInForeground())) { // Ctrl-C reaches both
            ProcessSignals.send(signal, process);
        }
    }

    /** Returns the command's exit code. If the gateway fails first, it ends the command, and throws that failure. */
    int await(Gateway gateway) {
        CompletableFuture<Integer> end = process.onExit().thenApply(Process::exitValue);
        DaemonThreads.start("gateway-end", () -> {
            try {
                gateway.awaitEnd();
            } catch (RuntimeException e) {
                end.completeExceptionally(e);
            }
        });
        try {
            return end.join();
        } catch (CompletionException e) {
            process.destroy();
            process.onExit()
                    .completeOnTimeout(process, STOP_SECONDS, TimeUnit.SECONDS)
                    .join()
                    .destroyForcibly();
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
