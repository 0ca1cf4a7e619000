package io.unibus.cli.gateway;

import io.unibus.cli.program.ChildPrograms;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A shell process that cleans up after a gateway that is killed: it sends SIGTERM to the gateway's command, and removes the temporary
 * directory of the socket. It notices the death as the end of its input. Thread-safe; closed by whoever started it.
 */
final class CommandGuard implements AutoCloseable {
    /** Outlasts signals to the whole process group. The last line of its input is the command's id, or empty after its exit. */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM USR1 USR2
            pid=
            while read -r line; do pid=$line; done
            [ -z "$pid" ] || kill -s TERM "$pid"
            [ -z "$1" ] || { rm -f -- "$1"; rmdir -- "${1%/*}"; }
            """;

    private final Optional<Process> shell;

    private CommandGuard(Optional<Process> shell) {
        this.shell = shell;
    }

    /** Returns a guard that does nothing. */
    static CommandGuard none() {
        return new CommandGuard(Optional.empty());
    }

    /**
     * Starts a guard, or warns if there is no shell.
     *
     * @param temporarySocket empty if the user has named the socket, which the next gateway may have taken by then
     */
    static CommandGuard start(Optional<Path> temporarySocket) {
        String socket = temporarySocket.map(Path::toString).orElse("");
        ProcessBuilder builder = ChildPrograms.builder("/bin/sh", "-c", SCRIPT, "unibus-gateway-guard", socket)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        builder.environment().merge("PATH", "/usr/bin:/bin", (own, usual) -> usual + ":" + own);
        try {
            return new CommandGuard(Optional.of(builder.start()));
        } catch (IOException e) {
            System.err.println("unibus: if this gateway is killed, its command will run on: " + e.getMessage());
            return none();
        }
    }

    /** Guards a command until its exit, after which its id may belong to another process. */
    void watch(long pid, CompletableFuture<?> exit) {
        tell(Long.toString(pid));
        var unused = exit.thenRun(() -> tell(""));
    }

    private void tell(String line) {
        shell.map(Process::getOutputStream).ifPresent(input -> {
            try {
                input.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
                input.flush();
            } catch (IOException e) {
                // The guard has ended, so it signals nobody.
            }
        });
    }

    /** Ends the guard without its cleaning up. */
    @Override
    public void close() {
        shell.ifPresent(Process::destroyForcibly);
    }
}
