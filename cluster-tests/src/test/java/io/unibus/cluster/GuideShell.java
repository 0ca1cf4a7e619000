package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The shell of somebody who follows the guides, with a directory, a node and a profile of its own. */
public final class GuideShell {
    public static final Duration LIMIT = HangLimit.DURATION;

    private final Scenario scenario;
    private final Map<String, String> variables = new HashMap<>();
    private final List<Process> started = new ArrayList<>();

    public GuideShell(Scenario scenario) {
        this.scenario = scenario;
    }

    /** Returns the blocks of code in a guide that have this language. */
    public static Stream<String> blocks(String page, String language) {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(read(Unibus.root().resolve("docs/guides/" + page)))
                .results()
                .map(match -> match.group(1));
    }

    /** Returns the first block of code in a guide that has this language and contains the text. */
    public static String block(String page, String language, String text) {
        return blocks(page, language)
                .filter(code -> code.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no example with " + text));
    }

    /** Starts a node, and joins it as the admin {@code alice}. */
    public void joinNewBus(String... nodeOptions) throws IOException {
        Path data = Files.createDirectory(home()).resolve("unibus-data");
        scenario.aNode().in(data).with(nodeOptions).start().awaitReady();
        type("unibus invite --name alice --admin | unibus join");
    }

    public Path home() {
        return scenario.directory("reader");
    }

    public void export(String name, String value) {
        variables.put(name, value);
    }

    /** Runs commands to their end, requires their success, and returns their standard output. */
    public String type(String commands) {
        Unibus.Result result = scenario.unibus().run(shell(commands), LIMIT);
        assertThat(result.exitCode()).as("%s%n%s", commands, result.errors()).isZero();
        return result.output();
    }

    /** Starts a command that runs until {@link #stopAll}, whether or not its line ends in {@code &}. */
    public Background start(String command) throws IOException {
        Path log = scenario.logs().resolve(scenario.nextName("background") + ".log");
        Process process = shell("exec " + command.replaceFirst(" &( +#.*)?$", ""))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        scenario.closeAfterwards(process::destroyForcibly);
        started.add(process);
        return new Background(process, log);
    }

    public void stopAll() {
        started.forEach(Process::destroy);
        Await.until("the end of the commands", LIMIT, () -> started.stream().noneMatch(Process::isAlive));
        started.clear();
    }

    public ProcessBuilder shell(String commands) {
        ProcessBuilder shell = new SdkTools(scenario).builder(List.of("bash", "-euo", "pipefail", "-c", commands));
        shell.environment().put("XDG_CONFIG_HOME", home().resolve("config").toString());
        shell.environment().putAll(variables);
        return shell.directory(home().toFile());
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A running command, whose output and errors go to one file. */
    public record Background(Process process, Path log) {
        /** Waits until it has printed a text, and returns all that it has printed. */
        public String awaitPrinted(String text) {
            Await.until(
                    text + " in " + log,
                    LIMIT,
                    () -> !process.isAlive() || read(log).contains(text));
            String printed = read(log);
            assertThat(printed).contains(text);
            return printed;
        }
    }
}
