package io.unibus.client;

import io.unibus.testsupport.HangLimit;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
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
    private static final NpmDirectory PACKAGE = new NpmDirectory(DIRECTORY, Optional.empty());
    private static final Pattern VERSION = Pattern.compile("v(\\d+)\\.(\\d+)\\..*");
    private static final Pattern MINIMUM = Pattern.compile("\"node\": \">=(\\d+)\\.(\\d+)\\.");

    private NodeJsProgram() {}

    /** Installs the packages, once for each package-lock.json, or skips the test. */
    public static void install() throws IOException, InterruptedException {
        requireNodeJs();
        PACKAGE.install(SOURCES, "calls", "websocket");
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
        return PACKAGE.run(HangLimit.DURATION, command);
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

    static void requireNodeJs() throws IOException, InterruptedException {
        for (String program : List.of("node", "npm")) {
            Assumptions.assumeTrue(findOnPath(program).isPresent(), "there is no " + program + " on this machine");
        }
        Files.createDirectories(DIRECTORY);
        String version =
                PACKAGE.run(HangLimit.DURATION, List.of("node", "--version")).strip();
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

    static Optional<Path> findOnPath(String program) {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
        return Arrays.stream(path.split(File.pathSeparator))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
