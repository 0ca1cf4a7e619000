package io.unibus.cli.terminal;

import io.unibus.cli.program.OperatingSystem;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The standard input that this process has got, whether or not it was meant for it. */
public final class InheritedInput {
    private static final Path PATH = Path.of("/dev/fd/0");
    private static final FileInputStream UNBUFFERED = new FileInputStream(FileDescriptor.in);

    private InheritedInput() {}

    /** Returns it, or an empty stream if it is closed. */
    public static InputStream open() {
        return wasClosed() ? InputStream.nullInputStream() : System.in;
    }

    /** Returns its length if it is a file, and 0 otherwise. */
    public static long length() {
        return !OperatingSystem.isUnix() || wasClosed() || !Files.isRegularFile(PATH)
                ? 0
                : PATH.toFile().length();
    }

    /** Returns whether a file or a pipe has bytes ready. Takes none of them. */
    public static boolean hasBytes() {
        try {
            return UNBUFFERED.available() > 0 && !wasClosed() && !TerminalProbe.isTerminal(TerminalProbe.INPUT);
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether it is a file that another program has begun to read, as a shell does for a loop. */
    public static boolean isPartlyRead() {
        try {
            return length() > 0 && UNBUFFERED.getChannel().position() > 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether it is a pipe that the parent does not read too, as the shell of a loop does. Only Linux tells that. */
    public static boolean isOwnPipe() {
        return pipe().flatMap(
                        own -> parent().flatMap(parent -> fileOf(parent, 0)).map(file -> !file.equals(own)))
                .orElse(false);
    }

    /**
     * Returns whether it is a pipe that a running program has as its standard output, as in a pipeline. The idle pipe that sshd, a CI
     * runner or a library for child processes keeps open is not. Only Linux tells that.
     */
    public static boolean isOutputOfAProgram() {
        Optional<Path> own = pipe();
        return own.isPresent()
                && ProcessHandle.allProcesses()
                        .anyMatch(process -> fileOf(process, 1).equals(own));
    }

    private static Optional<Path> pipe() {
        return fileOf(ProcessHandle.current(), 0).filter(file -> file.toString().startsWith("pipe:"));
    }

    private static Optional<ProcessHandle> parent() {
        return ProcessHandle.current().parent();
    }

    /** Returns what a descriptor of a process refers to; empty if the system does not show that to this user. */
    private static Optional<Path> fileOf(ProcessHandle process, int descriptor) {
        try {
            return OperatingSystem.isUnix()
                    ? Optional.of(Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/fd/" + descriptor)))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the process began without it. Then the JVM's own class library has taken the free descriptor. */
    private static boolean wasClosed() {
        try {
            return OperatingSystem.isUnix()
                    && Files.isSameFile(PATH, Path.of(System.getProperty("java.home"), "lib", "modules"));
        } catch (IOException e) {
            return false;
        }
    }
}
