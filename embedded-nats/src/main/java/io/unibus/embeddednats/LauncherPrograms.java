package io.unibus.embeddednats;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The host's {@code sh}, {@code setpriv} and {@code setsid}, through which nats-server is started so that it ends with
 * the JVM.
 *
 * @param setpriv has the kernel end the child with the thread that started it. Missing where it cannot do that: BusyBox
 *     lacks the option, and a filter of system calls such as systemd's {@code ~@privileged} forbids it
 * @param setsid moves the child and the guard out of the terminal's process group, so that Ctrl-C reaches only the JVM
 */
record LauncherPrograms(Path shell, Optional<Path> setpriv, Optional<Path> setsid) {
    private static final long TRIAL_LIMIT_MILLIS = 1000;

    /** Returns the programs that this machine has, and that work here. */
    static LauncherPrograms found() {
        Path shell = Path.of("/bin/sh");
        return new LauncherPrograms(
                shell,
                program("setpriv").filter(path -> setsParentDeathSignal(path, shell)),
                program("setsid").filter(path -> !isBusyBox(path)));
    }

    /** Returns the real paths of the programs, as the process table shows them. */
    List<String> executables() {
        List<String> paths = new ArrayList<>();
        Stream.of(Optional.of(shell), setpriv, setsid).flatMap(Optional::stream).forEach(path -> {
            try {
                paths.add(path.toRealPath().toString());
            } catch (IOException unreadable) {
                paths.add(path.toString());
            }
        });
        return paths;
    }

    private static Optional<Path> program(String name) {
        String path = System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/bin" + File.pathSeparator
                + "/bin";
        return Stream.of(path.split(File.pathSeparator, -1))
                .filter(directory -> directory.startsWith("/"))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static boolean setsParentDeathSignal(Path setpriv, Path shell) {
        try {
            ProcessBuilder builder = new ProcessBuilder(
                            setpriv.toString(), "--pdeathsig", "TERM", "--", shell.toString(), "-c", ":")
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD);
            builder.environment().clear();
            Process trial = builder.start();
            boolean ended = trial.waitFor(TRIAL_LIMIT_MILLIS, TimeUnit.MILLISECONDS);
            if (!ended) {
                trial.destroyForcibly();
            }
            return ended && trial.exitValue() == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean isBusyBox(Path program) {
        try {
            return program.toRealPath().endsWith("busybox");
        } catch (IOException e) {
            return true;
        }
    }
}
