package io.unibus.cli.program;

import io.unibus.protocol.internal.disk.HostSystem;
import java.nio.file.Path;
import java.util.Optional;

/** Tells commands what the operating system offers. What differs for files is in the package of {@link HostSystem}. */
public final class OperatingSystem {
    private OperatingSystem() {}

    /**
     * Returns whether there are a shell, signals, and paths such as {@code /bin} and {@code /dev}. On Windows, any user can create
     * those paths, so nothing in them may be run or believed.
     */
    public static boolean isUnix() {
        return !HostSystem.isWindows();
    }

    /**
     * Refuses something on Windows.
     *
     * @param what the subject of the message's sentence
     */
    public static void requireUnix(String what) {
        if (!isUnix()) {
            throw new FatalException(ExitCode.CONFIGURATION, what + " needs Linux or macOS: on Windows, run it in WSL");
        }
    }

    /** Returns whether a signal exists. Java on Windows reports Ctrl-C as INT, and the closing of the console as TERM. */
    public static boolean hasSignal(String name) {
        return isUnix() || name.equals("INT") || name.equals("TERM");
    }

    /** Returns the program that opens a file on the user's desktop; empty without a desktop. */
    public static Optional<String> desktopOpener() {
        if (isUnix() && !System.getProperty("os.name").startsWith("Mac")) {
            boolean hasDesktop = System.getenv("DISPLAY") != null || System.getenv("WAYLAND_DISPLAY") != null;
            return hasDesktop ? Optional.of("xdg-open") : Optional.empty();
        }
        return Optional.of(
                        isUnix()
                                ? "open"
                                : windowsDirectory().resolve("explorer.exe").toString())
                .filter(local -> System.getenv("SSH_CONNECTION") == null);
    }

    /** Returns the directory of Windows. Its programs need their whole path, since it looks in the working directory first. */
    public static Path windowsDirectory() {
        return Path.of(Optional.ofNullable(System.getenv("SystemRoot")).orElse("C:\\Windows"));
    }
}
