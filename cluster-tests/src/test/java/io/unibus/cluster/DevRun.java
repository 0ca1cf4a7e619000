package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A process of {@code unibus dev} or of a worker, with the file that has all its output. The scenario ends it. */
public record DevRun(Process process, Path log) {
    public static DevRun start(Scenario scenario, ProcessBuilder command) throws IOException {
        Path log = scenario.logs().resolve(scenario.nextName("dev") + ".log");
        Process process =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        scenario.closeAfterwards(process::destroyForcibly);
        return new DevRun(process, log);
    }

    /** Waits for the first line that contains a text, and returns it. */
    public String awaitLine(String text) {
        Await.until(
                text + " in " + log,
                HangLimit.DURATION,
                () -> !process.isAlive() || lineWith(text).isPresent());
        return lineWith(text).orElseThrow(() -> new AssertionError("no line has '" + text + "':\n" + printed()));
    }

    public String awaitLink() {
        return awaitLine("/#");
    }

    public DevRun awaitExit(int code) {
        Await.until("the end of the command that writes " + log, HangLimit.DURATION, () -> !process.isAlive());
        assertThat(process.exitValue()).as("%s", printed()).isEqualTo(code);
        return this;
    }

    public void stop() {
        process.destroy();
        awaitExit(0);
    }

    private Optional<String> lineWith(String text) {
        return printed().lines().filter(line -> line.contains(text)).findFirst();
    }

    public String printed() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
