package io.unibus.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** A script for Node.js that tries a page in headless Chromium. It imports {@code ./browser.mjs} of {@code src/test/browser}. */
public final class BrowserScript {
    private static final Path SOURCES = Path.of("..", "client", "src", "test", "browser");
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String STEP = "step: ";

    /** Something that the test does while the script waits, such as stopping a node. */
    public interface Step {
        void take() throws Exception;
    }

    private final NpmDirectory npm;
    private final Path chromium;
    private final String name;
    private final Map<String, Step> steps = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>();

    private BrowserScript(NpmDirectory npm, Path chromium, String name) {
        this.npm = npm;
        this.chromium = chromium;
        this.name = name;
    }

    /** Copies the script to the module's {@code target/browser}, or skips the test without Chromium, Node.js or the packages. */
    public static BrowserScript install(Path script) throws IOException, InterruptedException {
        return install(script, SOURCES, Optional.empty());
    }

    /**
     * Installs a script with other packages, which must include those of {@code browser.mjs}.
     *
     * @param sources the directory of {@code package.json}
     * @param programs the directory of {@code node} and {@code npm}; empty for those on the PATH
     */
    public static BrowserScript install(Path script, Path sources, Optional<Path> programs)
            throws IOException, InterruptedException {
        Optional<Path> chromium = NodeJsProgram.findOnPath("chromium");
        Assumptions.assumeTrue(chromium.isPresent(), "there is no chromium on this machine");
        NodeJsProgram.requireNodeJs();
        String name = script.getFileName().toString();
        Path directory =
                Path.of("target", "browser", name.replace(".mjs", "")); // test classes run in several processes
        NpmDirectory npm = new NpmDirectory(directory, programs);
        npm.install(sources);
        Files.copy(
                SOURCES.resolve("browser.mjs"), directory.resolve("browser.mjs"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(script, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        return new BrowserScript(npm, chromium.orElseThrow(), name);
    }

    /** Adds variables for the programs that the script starts. */
    public BrowserScript withEnvironment(Map<String, String> variables) {
        environment.putAll(variables);
        return this;
    }

    /** Says what to do when the script calls {@code step} with this name. */
    public BrowserScript on(String step, Step action) {
        steps.put(step, action);
        return this;
    }

    /**
     * Runs the script to its end and returns all that it printed.
     *
     * @throws AssertionError when it fails, with its output
     */
    public String run(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("node", name));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = npm.builder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        builder.environment().put("CHROMIUM", chromium.toString());
        Process process = builder.start();
        process.onExit().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).exceptionally(late -> {
            NpmDirectory.kill(process);
            return process;
        });
        try {
            String output = converse(process);
            if (process.waitFor() != 0) {
                throw new AssertionError(name + " ended with exit code " + process.exitValue() + ":\n" + output);
            }
            return output;
        } finally {
            NpmDirectory.kill(process);
        }
    }

    private String converse(Process process) throws Exception {
        StringBuilder output = new StringBuilder();
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
                Writer answers = process.outputWriter(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.append(line).append('\n');
                if (line.startsWith(STEP)) {
                    Objects.requireNonNull(steps.get(line.substring(STEP.length())), line)
                            .take();
                    answers.append('\n').flush();
                }
            }
        }
        return output.toString();
    }
}
