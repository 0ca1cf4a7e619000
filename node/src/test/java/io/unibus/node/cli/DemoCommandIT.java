package io.unibus.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code unibus demo} as a process, and tests what it prints and that nothing of it stays. */
final class DemoCommandIT {
    private static final int WIDTH = 100;
    private static final int ENDED_BY_SIGTERM = 128 + 15;

    /**
     * A row of the printed table. The columns are who says it, what Alice, Bob and Carol read, and what the bus sees.
     */
    private static final Pattern ROW = Pattern.compile(
            "(?m)^   (Alice|Bob|Carol) +(\\S.*?)  +(\\S.*?)  +(\\S.*?)  +([0-9a-f]{8}\\.\\.[0-9a-f]{8} \\d+ B)$");

    private static final Pattern ENDPOINT = Pattern.compile("(?m)^   (\\w+) +(U[A-Z2-7]{55})$");
    private static final Pattern SEED = Pattern.compile("\\bS[A-Z2-7]{57}\\b");

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();
    private Path temporary = Path.of("");
    private Path output = Path.of("");
    private Path errors = Path.of("");

    @BeforeEach
    void prepare() throws IOException {
        temporary = Files.createDirectory(directory.resolve("tmp"));
        output = directory.resolve("out");
        errors = directory.resolve("err");
    }

    @AfterEach
    void end() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void eachStepIsShownAndHolds() throws Exception {
        Process demo = start(temporary);

        assertThat(demo.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(Files.readString(errors)).isEmpty();
        assertThat(demo.exitValue()).isZero();
        String shown = Files.readString(output);
        assertThat(rows(shown))
                .extracting(row -> List.of(row.group(1), row.group(2), row.group(3), row.group(4)))
                .containsExactly(
                        List.of("Alice", "Lunch at noon?", "Lunch at noon?", "Lunch at noon?"),
                        List.of("Bob", "Noon is fine.", "Noon is fine.", "Noon is fine."),
                        List.of("Carol", "I bring the soup.", "I bring the soup.", "I bring the soup."),
                        List.of("Alice", "A cake for Carol?", "A cake for Carol?", "(nothing)"),
                        List.of("Bob", "Yes! On Friday.", "Yes! On Friday.", "(nothing)"));
        assertThat(rows(shown)).extracting(row -> row.group(5)).doesNotHaveDuplicates();
        assertThat(shown.replaceAll("\\s+", " "))
                .contains(endpointOf("Mallory", shown) + " is a member, although no owner has added it.")
                .contains("[Pumpkin,] [with] [ginger.]", "from attempt 2: \"The soup is ready.\"");
        assertThat(shown).endsWith("All checks passed. The node is stopped, and its files are removed.\n");
        assertThat(shown.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(WIDTH));
        assertThat(shown).matches("[\\n -~]*");
        assertThat(SEED.matcher(shown).find()).as("a seed is shown").isFalse();
        assertNothingIsLeft();
    }

    @Test
    void nothingIsLeftWhenItIsAskedToEnd() throws Exception {
        Process demo = start(temporary);
        Polling.everyMillis(10).await("the third step", () -> {
            assertThat(demo.isAlive()).as(Files.readString(errors)).isTrue();
            return Files.readString(output).contains("\n3. ");
        });

        demo.destroy();

        assertThat(demo.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(demo.exitValue()).isEqualTo(ENDED_BY_SIGTERM);
        assertThat(Files.readString(errors).strip())
                .isEqualTo("unibus: interrupted. The node of the demo is stopped, and its files are removed.");
        assertThat(Files.readString(output)).doesNotContain("All checks passed");
        assertNothingIsLeft();
    }

    @Test
    void whatFailsIsSaidInOneLine() throws Exception {
        // Not even root can create anything there. Of a missing directory, newer versions of Java warn by themselves.
        Process demo = start(Path.of("/dev/fd"));

        assertThat(demo.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(demo.exitValue()).isEqualTo(78);
        assertThat(Files.readString(errors).lines())
                .singleElement()
                .asString()
                .startsWith("unibus: the demo has failed: no directory can be made in ");
    }

    private Process start(Path forTemporaryFiles) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + forTemporaryFiles,
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.unibus.node.cli.Main",
                        "demo")
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        processes.add(process);
        return process;
    }

    private static List<MatchResult> rows(String shown) {
        return ROW.matcher(shown).results().toList();
    }

    private static String endpointOf(String name, String shown) {
        return ENDPOINT.matcher(shown)
                .results()
                .filter(line -> line.group(1).equals(name))
                .map(line -> line.group(2))
                .findFirst()
                .orElseThrow();
    }

    private void assertNothingIsLeft() throws IOException {
        try (Stream<Path> files = Files.list(temporary)) {
            assertThat(files).isEmpty();
        }
        assertThat(ProcessHandle.allProcesses()
                        .filter(process ->
                                process.info().commandLine().orElse("").contains(temporary.toString())))
                .isEmpty();
    }
}
