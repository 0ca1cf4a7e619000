package io.unibus.cluster.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Runs programs for Windows under Wine, from {@code dev/install-windows-tools}. Closing it ends the processes that still run. */
final class WindowsHost implements AutoCloseable {
    private static final Path TOOLS = Path.of(
            System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
            "unibus",
            "windows");

    static final Path PROGRAMS = TOOLS.resolve("env");

    private final Scenario scenario;
    private final List<Process> started = new ArrayList<>();

    WindowsHost(Scenario scenario) {
        this.scenario = scenario;
    }

    /** Returns the name that a file has under Wine. */
    static String pathOf(Path file) {
        return "Z:" + file.toString().replace('/', '\\');
    }

    private static String encode(String... arguments) {
        byte[] joined = (String.join("\0", arguments) + "\0").getBytes(StandardCharsets.UTF_8);
        return "--encoded-arguments=" + Base64.getUrlEncoder().withoutPadding().encodeToString(joined);
    }

    ProcessBuilder java(String... arguments) {
        ProcessBuilder builder = wine(
                pathOf(PROGRAMS.resolve("Library/lib/jvm/bin/java.exe")),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData");
        builder.command().addAll(List.of(arguments));
        return builder;
    }

    /** Returns a command that runs in the scenario's directory, and keeps its profiles in {@code config}. */
    ProcessBuilder wine(String... command) {
        assertThat(PROGRAMS).as("the programs of dev/install-windows-tools").exists();
        ProcessBuilder builder = new ProcessBuilder("wine");
        builder.command().addAll(List.of(command));
        builder.environment().keySet().retainAll(Set.of("PATH", "HOME", "TMPDIR", "XDG_RUNTIME_DIR"));
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().put("WINEPREFIX", TOOLS.resolve("prefix").toString());
        builder.environment().put("WINEDLLOVERRIDES", "mscoree,mshtml,winemenubuilder.exe=");
        builder.environment().put("WINEDEBUG", "-all");
        builder.environment().put("XDG_CONFIG_HOME", pathOf(scenario.directory("config")));
        return builder.directory(scenario.root().toFile());
    }

    /** Returns a command of unibus as a launcher starts it. */
    ProcessBuilder unibus(String... arguments) {
        return java("-jar", pathOf(Unibus.jar()), encode(arguments));
    }

    /** Returns a program of the tests, with the library. */
    ProcessBuilder program(Class<?> main) {
        Path classes = Path.of(URI.create(
                main.getProtectionDomain().getCodeSource().getLocation().toString()));
        return java("-cp", pathOf(Unibus.jar()) + ";" + pathOf(classes), main.getName());
    }

    /** Starts a command of this host that reads its input, and ends with it. */
    Running startPiped(ProcessBuilder command) throws IOException {
        ProcessBuilder parent = program(PipingParent.class);
        parent.command().addAll(command.command().stream().skip(1).toList());
        return start(parent);
    }

    Running start(ProcessBuilder command) throws IOException {
        Path log = Files.createTempFile(scenario.logs(), "windows-", ".log");
        Process process =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        started.add(process);
        return new Running(process, log);
    }

    /** A process, and the file with all that it prints. */
    record Running(Process process, Path log) {
        void type(String line) throws IOException {
            process.getOutputStream().write((line + "\r\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        }

        /** Waits until the output has a pattern, and returns the text that matches. */
        String await(String regex) throws IOException {
            Pattern pattern = Pattern.compile(regex);
            Polling.everyMillis(50)
                    .await(
                            regex + " in " + log,
                            () -> !process.isAlive()
                                    || pattern.matcher(output()).find());
            assertThat(output()).containsPattern(pattern);
            return pattern.matcher(output()).results().findFirst().orElseThrow().group();
        }

        void awaitSuccess() throws IOException {
            Polling.everyMillis(50).await("the end of " + log, () -> !process.isAlive());
            assertThat(process.exitValue()).as(output()).isZero();
        }

        private String output() throws IOException {
            return StandardCharsets.UTF_8
                    .decode(ByteBuffer.wrap(Files.readAllBytes(log)))
                    .toString(); // it may end within a character
        }
    }

    @Override
    public void close() {
        started.forEach(Process::destroyForcibly);
        Polling.everyMillis(50)
                .await("the end of the programs", () -> started.stream().noneMatch(Process::isAlive));
        started.clear();
    }
}
