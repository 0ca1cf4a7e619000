package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A process as {@code /proc} shows it, or as Java does on other systems. Its start time tells it from a later process with
 * the same pid. Zombies are not seen: they run nothing and hold nothing.
 */
public record Proc(long pid, long startTime, Path executable, String commandLine) {
    private static final int START_TIME = 19; // of the fields after the command's name; proc(5) calls it 22
    private static final String LISTEN = "0A";
    private static final boolean HAS_PROC = Files.exists(Path.of("/proc/self"));

    public static Optional<Proc> of(long pid) {
        return HAS_PROC ? fromProc(pid) : ProcessHandle.of(pid).flatMap(Proc::fromHandle);
    }

    private static Optional<Proc> fromHandle(ProcessHandle handle) {
        ProcessHandle.Info info = handle.info();
        String line = info.commandLine().orElse("");
        return info.startInstant()
                .flatMap(start -> info.command()
                        .map(program -> new Proc(handle.pid(), start.toEpochMilli(), Path.of(program), line)));
    }

    /** Reads the whole command line, of which Java on Linux shows only the first page. */
    private static Optional<Proc> fromProc(long pid) {
        Path directory = Path.of("/proc", Long.toString(pid));
        try {
            String stat = Files.readString(directory.resolve("stat"), StandardCharsets.ISO_8859_1);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            String command = new String(Files.readAllBytes(directory.resolve("cmdline")), StandardCharsets.UTF_8);
            return Optional.of(new Proc(
                    pid,
                    Long.parseLong(fields[START_TIME]),
                    Files.readSymbolicLink(directory.resolve("exe")),
                    command.replace('\0', ' ').strip()));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /** Returns all processes but this one whose program lies in that directory, or whose command line names it. */
    public static List<Proc> touching(Path directory) {
        return all(proc -> proc.executable().startsWith(directory)
                || proc.commandLine().contains(directory.toString() + "/")
                || proc.commandLine().endsWith(directory.toString())
                || proc.commandLine().contains(directory + " "));
    }

    /** Returns the servers that run from that data directory. */
    public static List<Proc> serversOf(Path dataDirectory) {
        Path programs = dataDirectory.resolve("bin");
        return all(proc -> proc.executable().startsWith(programs));
    }

    private static List<Proc> all(Predicate<Proc> condition) {
        long self = ProcessHandle.current().pid();
        return ProcessHandle.allProcesses()
                .filter(handle -> handle.pid() != self)
                .flatMap(handle -> of(handle.pid()).stream())
                .filter(condition)
                .toList();
    }

    public boolean isRunning() {
        return of(pid).filter(now -> now.startTime() == startTime).isPresent();
    }

    /**
     * Returns the addresses where it accepts TCP connections, in the kernel's form: address and port in hexadecimal.
     */
    public List<String> listeningAddresses() {
        Set<String> sockets = new HashSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "fd"))) {
            for (Path file : files) {
                sockets.add(Files.readSymbolicLink(file).toString());
            }
            List<String> lines = new ArrayList<>(Files.readAllLines(Path.of("/proc/net/tcp")));
            lines.addAll(Files.readAllLines(Path.of("/proc/net/tcp6")));
            return lines.stream()
                    .map(line -> line.strip().split("\\s+", -1))
                    .filter(row -> row[3].equals(LISTEN) && sockets.contains("socket:[" + row[9] + "]"))
                    .map(row -> row[1])
                    .toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Kills the process with SIGKILL. The caller must have started it, or own the directory in which it works. */
    public void kill() {
        if (isRunning()) {
            ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    /** Pauses the process with SIGSTOP, under the same condition as {@link #kill}. */
    public void pause() {
        signal("STOP");
    }

    /** Asks the process to end with SIGTERM. */
    void terminate() {
        signal("TERM");
    }

    /** Sends SIGTERM to another process and then to this one, in one command, so that neither can end the other first. */
    public void terminateWith(long other) {
        signal("TERM " + other);
    }

    /** Continues the process with SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    private void signal(String name) {
        assertThat(isRunning()).isTrue();
        try {
            String waiting = name.equals("STOP") ? awaitStop(pid) : "";
            int code = new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid + waiting)
                    .inheritIO()
                    .start()
                    .waitFor();
            assertThat(code).isZero();
        } catch (IOException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /**
     * Returns a command that waits until every thread of a process has stopped: the signal lets them run on for a
     * moment.
     */
    private static String awaitStop(long pid) {
        return " && while grep -L '^State:.T' /proc/" + pid
                + "/task/*/status 2>/dev/null | grep -q .; do sleep 0.01; done";
    }
}
