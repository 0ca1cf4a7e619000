package io.unibus.cli.gateway;

import io.unibus.cli.program.ChildPrograms;
import io.unibus.cli.program.OperatingSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The operating system's view of a process at one time.
 *
 * @param state the letter that {@code ps} shows
 * @param group the id of its process group
 * @param cpuTime a text that changes when the process has used the processor
 * @param foreground the process group that gets the signals of its terminal
 */
record ProcessStatus(char state, String group, String cpuTime, String foreground) {
    static final boolean HAS_PROC = OperatingSystem.isUnix() && Files.exists(Path.of("/proc/self/stat"));

    private static final int PS_SECONDS = 5;

    /** Returns empty if there is no such process, or the system does not tell. */
    static Optional<ProcessStatus> of(long pid) {
        if (!OperatingSystem.isUnix()) {
            return Optional.empty();
        }
        return HAS_PROC ? fromProc(pid) : fromPs(pid);
    }

    /** Returns the namespace of process ids in which this process runs; empty on a system without any. */
    static String ownSpace() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString();
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns whether Ctrl-C in a terminal reaches the group of this process. */
    static boolean isInForeground() {
        return of(ProcessHandle.current().pid())
                .filter(own -> own.group.equals(own.foreground))
                .isPresent();
    }

    /** Returns whether this process runs on Linux with the scheduling policy that all have by default. It is the field 41. */
    static boolean hasNormalPolicy() {
        return statFields(ProcessHandle.current().pid(), 41)
                .filter(fields -> fields[38].equals("0"))
                .isPresent();
    }

    /** Reads the fields 3, 5, 8, 14 and 15. */
    static Optional<ProcessStatus> fromProc(long pid) {
        return statFields(pid, 15)
                .map(fields ->
                        new ProcessStatus(fields[0].charAt(0), fields[2], fields[11] + " " + fields[12], fields[5]));
    }

    /** Returns the fields of proc_pid_stat(5) from the third to a given one. The name before them may hold any character. */
    private static Optional<String[]> statFields(long pid, int last) {
        try {
            String line = Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
            String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ", last - 1);
            return fields.length < last - 1 ? Optional.empty() : Optional.of(fields);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    static Optional<ProcessStatus> fromPs(long pid) {
        try {
            Process ps = ChildPrograms.builder(
                            "/bin/ps",
                            "-o",
                            "state=",
                            "-o",
                            "pgid=",
                            "-o",
                            "time=",
                            "-o",
                            "tpgid=",
                            "-p",
                            String.valueOf(pid))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                String line = ps.waitFor(PS_SECONDS, TimeUnit.SECONDS)
                        ? new String(ps.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1)
                        : "";
                String[] fields = line.strip().split(" +", 4);
                return fields.length < 4
                        ? Optional.empty()
                        : Optional.of(new ProcessStatus(fields[0].charAt(0), fields[1], fields[2], fields[3]));
            } finally {
                ps.destroyForcibly();
            }
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Returns whether a signal or a debugger has stopped it. */
    boolean isStopped() {
        return state == 'T' || state == 't';
    }

    /** Returns whether it has ended, although its parent has not collected it. */
    boolean isZombie() {
        return state == 'Z';
    }
}
