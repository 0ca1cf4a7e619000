package io.unibus.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Probes the streams of a JVM that runs on a pseudo-terminal, without the launcher. */
final class TerminalProbeIT {
    @BeforeAll
    static void requireScript() throws Exception {
        Process search = new ProcessBuilder("/bin/sh", "-c", "command -v script").start();
        Assumptions.assumeTrue(search.waitFor() == 0, "there is no program `script` on this machine");
    }

    @ParameterizedTest
    @CsvSource({"</dev/null, false true true", "| cat, true false true", "2>/dev/zero, true true false"})
    void eachStreamIsToldApartWithAndWithoutProc(String redirect, String expected, @TempDir Path noProc)
            throws Exception {
        String java = "\"$JAVA_HOME/bin/java\" '" + Probe.class.getName() + "' /proc/self/fd . " + redirect;
        ProcessBuilder script = new ProcessBuilder("script", "-qec", java, "/dev/null").directory(noProc.toFile());
        script.environment().put("SHELL", "/bin/sh");
        script.environment().put("JAVA_HOME", System.getProperty("java.home"));
        script.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process process = script.start();
        try {
            assertThat(process.waitFor()).isZero();
            assertThat(process.inputReader(UTF_8).lines()).endsWith(expected, expected);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Prints a line of results for each directory of links. */
    static final class Probe {
        private Probe() {}

        public static void main(String[] directories) {
            for (String directory : directories) {
                Path links = Path.of(directory);
                System.out.println(TerminalProbe.probe(links, 0) + " " + TerminalProbe.probe(links, 1) + " "
                        + TerminalProbe.probe(links, 2));
            }
        }
    }
}
