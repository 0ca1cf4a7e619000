package io.unibus.client;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;

/**
 * The implementation in Node.js, copied from {@code src/test/interop} to {@code target/interop} with the packages that
 * it needs. {@link #install} skips the calling test without Node.js, or when the packages cannot be downloaded.
 */
public final class NodeJsProgram {
    private static final Path CLIENT = Path.of("..", "client"); // other modules' tests use it too
    private static final Path SOURCES = CLIENT.resolve(Path.of("src", "test", "interop"));
    private static final Path DIRECTORY = CLIENT.resolve(Path.of("target", "interop"));
    private static final Path INSTALLED = DIRECTORY.resolve("installed-package-lock.json");
    private static final Pattern VERSION = Pattern.compile("v(\\d+)\\.(\\d+)\\..*");
    private static final Pattern MINIMUM = Pattern.compile("\"node\": \">=(\\d+)\\.(\\d+)\\.");
    private static final Duration INSTALL_LIMIT = Duration.ofMinutes(2);
    private static final Duration RUN_LIMIT = Duration.ofMinutes(1);

    /** The errors of npm for a registry that cannot be reached or does not answer with packages. */
    private static final Pattern UNREACHABLE = Pattern.compile("npm (?:error|ERR!) code (ENOTFOUND|EAI_AGAIN|ECONN\\w+"
            + "|E(?:NET|HOST)UNREACH|ETIMEDOUT|ERR_SOCKET_TIMEOUT|ENOTCACHED|E[45]\\d\\d|\\w*CERT\\w*)\\b");

    private record Ended(Optional<Integer> exitCode, String output) {}

    private NodeJsProgram() {}

    /** Installs the packages, once for each package-lock.json, or skips the test. */
    public static void install() throws IOException, InterruptedException {
        requireNodeJs();
        copy(SOURCES, DIRECTORY);
        for (String folder : List.of("calls", "websocket")) {
            copy(SOURCES.resolve(folder), DIRECTORY.resolve(folder));
        }
        Path lock = DIRECTORY.resolve("package-lock.json");
        if (!Files.exists(INSTALLED) || Files.mismatch(lock, INSTALLED) >= 0) {
            installPackages();
            Files.copy(lock, INSTALLED, StandardCopyOption.REPLACE_EXISTING);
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
     * Runs a command of the program on files and returns its output.
     *
     * @throws AssertionError when it fails, with its output
     */
    static String run(String script, String command, Path... files) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(command));
        for (Path file : files) {
            words.add(file.toAbsolutePath().toString());
        }
        return run(script, words);
    }

    /**
     * Runs a command of the program and returns its output.
     *
     * @throws AssertionError when it fails, with its output
     */
    static String run(String script, List<String> words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("node", script));
        command.addAll(words);
        Ended ended = execute(RUN_LIMIT, command);
        if (!ended.exitCode.equals(Optional.of(0))) {
            throw new AssertionError(String.join(" ", command) + " ended with " + describe(ended));
        }
        return ended.output;
    }

    /** Runs a command that needs the global {@code WebSocket}, which Node.js 20 has by a flag, and returns its output. */
    public static String runWithWebSocket(String script, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("--no-warnings", script));
        command.addAll(List.of(words));
        return run("--experimental-websocket", command);
    }

    /** Starts a command of the program, which the caller ends. */
    public static Process start(String script, String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("node", script));
        command.addAll(List.of(words));
        return new ProcessBuilder(command)
                .directory(DIRECTORY.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static void requireNodeJs() throws IOException, InterruptedException {
        for (String program : List.of("node", "npm")) {
            Assumptions.assumeTrue(isOnPath(program), "there is no " + program + " on this machine");
        }
        Files.createDirectories(DIRECTORY);
        String version = execute(RUN_LIMIT, List.of("node", "--version")).output.strip();
        String wanted = Files.readString(SOURCES.resolve("package.json"));
        Matcher found = VERSION.matcher(version);
        Matcher minimum = MINIMUM.matcher(wanted);
        if (!found.matches() || !minimum.find()) {
            throw new AssertionError("no version of Node.js in \"" + version + "\" or in package.json");
        }
        int difference = Arrays.compare(numbers(found), numbers(minimum));
        Assumptions.assumeTrue(
                difference >= 0, "Node.js " + version + " is older than " + minimum.group(1) + "." + minimum.group(2));
    }

    private static int[] numbers(Matcher version) {
        return new int[] {Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2))};
    }

    private static boolean isOnPath(String program) {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
        return Arrays.stream(path.split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    private static void installPackages() throws IOException, InterruptedException {
        List<String> command = List.of(
                "npm",
                "ci",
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
        Assumptions.assumeFalse(
                ended.exitCode.isEmpty(), "npm ci did not end within " + INSTALL_LIMIT.toSeconds() + " s");
        Assumptions.assumeFalse(
                unreachable.find(), () -> "npm ci cannot reach the packages' registry: " + unreachable.group(1));
        throw new AssertionError("npm ci ended with " + describe(ended));
    }

    private static String describe(Ended ended) {
        return ended.exitCode.map(code -> "exit code " + code).orElse("the time limit") + ":\n" + ended.output;
    }

    /** Runs a command to its end, or kills it at the limit. */
    private static Ended execute(Duration limit, List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(DIRECTORY, "output", ".txt");
        Process process = new ProcessBuilder(command)
                .directory(DIRECTORY.toFile())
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

    private static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
