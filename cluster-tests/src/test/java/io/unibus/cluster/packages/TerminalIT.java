package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Command;
import io.unibus.cluster.Http;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what commands and nodes do with the terminal, the locale and the signals that they are given. */
final class TerminalIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @ParameterizedTest
    @CsvSource({
        "version, >/dev/full",
        "version --json, >&-",
        "node --help, >/dev/full",
        "node --stop-when-ready --data-dir ../data --http 127.0.0.1:0 --nats 127.0.0.1:0, >/dev/full"
    })
    void outputThatCannotBeWrittenIsAFailure(String words, String redirection) {
        Unibus.Result result = shell("\"$0\" " + words + " " + redirection);
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.errors()).containsOnlyOnce("cannot write to standard output");
    }

    @Test
    void readerMayEndBeforeTheOutputDoes() {
        assertThat(shell("\"$0\" node --help | true").errors()).isEmpty();
    }

    @Test
    void directoriesHaveTheirNamesInAnyLocale() throws IOException {
        Path directory = Files.createDirectory(scenario.directory("jürgen"));
        String withoutLocale = "unset LC_ALL LANG LC_CTYPE; cd '" + directory + "'; ";
        Unibus.Result made = shell(withoutLocale + "\"$0\" identity new größe.seed");
        assertThat(made.exitCode()).as(made.errors()).isZero();
        assertThat(directory.resolve("größe.seed")).exists();

        String plainJava = "\"$JAVA_HOME/bin/java\" -jar \"$UNIBUS_JAR\" identity new ";
        for (String command : List.of(plainJava + "b.seed", "cd ..; " + plainJava + "größe.seed")) {
            Unibus.Result refused = shell(withoutLocale + command);
            assertThat(refused.exitCode()).isEqualTo(78);
            assertThat(refused.errors()).contains("LC_ALL=C.UTF-8");
        }
        try (var made2 = Files.list(scenario.root())) {
            assertThat(made2).containsExactlyInAnyOrder(directory, scenario.logs());
        }
    }

    @Test
    void aNodeGoesOnAfterHangupAndDumpsItsThreadsToStandardError() {
        // whoever runs the tests may have had them ignore the signal, as nohup does
        NodeProcess node =
                scenario.aNode().through(List.of("env", "--default-signal=HUP")).start();
        node.awaitReady();
        signal("HUP", node);
        Await.until("the reload", HangLimit.DURATION, () -> node.log().contains("checking for a new certificate"));
        signal("QUIT", node);
        Await.until("the dump", HangLimit.DURATION, () -> node.log().contains("Full thread dump"));
        assertThat(Http.isReady(node.awaitReady().http())).isTrue();
        node.stop();
    }

    private static void signal(String name, NodeProcess node) {
        Command.run(List.of("kill", "-" + name, Long.toString(node.pid())));
    }

    /** Runs a line of a shell in which {@code $0} is {@code bin/unibus}. */
    private Unibus.Result shell(String line) {
        ProcessBuilder builder = scenario.unibus().builder(List.of());
        builder.command().addAll(0, List.of("sh", "-c", line));
        return scenario.unibus().run(builder, HangLimit.DURATION);
    }
}
