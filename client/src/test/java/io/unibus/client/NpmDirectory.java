package io.unibus.client;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;

/**
 * A directory in which scripts for Node.js run with the packages that they need.
 *
 * @param programs the directory of the programs, such as {@code node} and {@code npm}; empty for those on the PATH
 */
public record NpmDirectory(Path directory, Optional<Path> programs) {
    private static final Duration INSTALL_LIMIT = Duration.ofMinutes(2);

    /** The errors of npm for a registry that cannot be reached or does not answer with packages. */
    private static final Pattern UNREACHABLE = Pattern.compile("npm (?:error|ERR!) code (ENOTFOUND|EAI_AGAIN|ECONN\\w+"
            + "|E(?:NET|HOST)UNREACH|ETIMEDOUT|ERR_SOCKET_TIMEOUT|ENOTCACHED|E[45]\\d\\d|\\w*CERT\\w*)\\b");

    private record Ended(Optional<Integer> exitCode, String output) {}

    /** Copies the scripts, and installs the packages once for each package-lock.json. Skips the test if they cannot be downloaded. */
    void install(Path sources, String... folders) throws IOException, InterruptedException {
        copy(sources, directory);
        for (String folder : folders) {
            copy(sources.resolve(folder), directory.resolve(folder));
        }
        Path lock = directory.resolve("package-lock.json");
        Path installed = directory.resolve("installed-package-lock.json");
        if (!Files.exists(installed) || Files.mismatch(lock, installed) >= 0) {
            installPackages();
            Files.copy(lock, installed, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Installs the packages in place, once for each package.json. Tests in several processes may call it at once. */
    public void installOnce() throws IOException, InterruptedException {
        Path wanted = directory.resolve("package.json");
        Path installed = directory.resolve("node_modules/.installed-package.json");
        Path lock = Files.createDirectories(Path.of("../target")).resolve("npm.lock");
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.lock();
            if (!Files.exists(installed) || Files.mismatch(wanted, installed) >= 0) {
                installPackages();
                Files.copy(wanted, installed, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (DirectoryStream<Path> sources = Files.newDirectoryStream(from, "*.{mjs,json}")) {
            for (Path source : sources) {
                Files.copy(source, to.resolve(source.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /**
     * Runs a command and returns its output and its errors.
     *
     * @throws AssertionError when it fails, with its output
     */
    public String run(Duration limit, List<String> command) throws IOException, InterruptedException {
        Ended ended = execute(limit, command);
        if (!ended.exitCode.equals(Optional.of(0))) {
            throw new AssertionError(String.join(" ", command) + " ended with " + describe(ended));
        }
        return ended.output;
    }

    /** Returns a builder of a process in the directory. */
    ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command)).directory(directory.toFile());
        programs.ifPresent(bin -> {
            builder.command().set(0, bin.resolve(command.get(0)).toString());
            builder.environment().merge("PATH", bin.toString(), (others, first) -> first + File.pathSeparator + others);
        });
        return builder;
    }

    /** Installs the packages that the directory names, or skips the test if they cannot be downloaded. */
    public void installPackages() throws IOException, InterruptedException {
        List<String> command = List.of(
                "npm",
                Files.exists(directory.resolve("package-lock.json")) ? "ci" : "install",
                "--no-audit",
                "--no-fund",
                "--ignore-scripts",
                "--fetch-retries=1",
                "--fetch-timeout=30000");
        Ended ended = execute(INSTALL_LIMIT, command);
        if (ended.exitCode.equals(Optional.of(0))) {
            return;
        }
        Matcher unreachable = UNREACHABLE.matcher(ended.output);
        Assumptions.assumeFalse(ended.exitCode.isEmpty(), "npm did not end within " + INSTALL_LIMIT.toSeconds() + " s");
        Assumptions.assumeFalse(
                unreachable.find(), () -> "npm cannot reach the packages' registry: " + unreachable.group(1));
        throw new AssertionError("npm ended with " + describe(ended));
    }

    private static String describe(Ended ended) {
        return ended.exitCode.map(code -> "exit code " + code).orElse("the time limit") + ":\n" + ended.output;
    }

    /** Runs a command to its end, or kills it at the limit. */
    private Ended execute(Duration limit, List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "output", ".txt");
        Process process = builder(command)
                .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean ended = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
            Optional<Integer> exitCode = ended ? Optional.of(process.exitValue()) : Optional.empty();
            return new Ended(exitCode, Files.readString(output, StandardCharsets.UTF_8));
        } finally {
            kill(process);
            Files.delete(output);
        }
    }

    static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
