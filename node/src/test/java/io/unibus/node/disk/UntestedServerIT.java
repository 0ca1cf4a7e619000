package io.unibus.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.embeddednats.NatsBinary;
import io.unibus.node.cli.CommandRun;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a node whose bundled server has the number of a later minor version. The commands keep the real number. */
final class UntestedServerIT {
    private static final String REASON = "blocks of nats-server 2.99.0 are not checked";
    private static final String UNCHECKED = "the copy is unchecked";

    @TempDir
    private Path directory;

    @Test
    void nodeRunsButCheckAndBackupsWarn() throws Exception {
        Path log = directory.resolve("node.log");
        Process node = startNode(log);
        try {
            awaitLine(node, log, "node ready");

            CommandRun check = run("check", "--timeout", HangLimit.SECONDS + "s");
            assertThat(check.out()).as(check.err()).contains("UNIBUS WARNING", REASON);
            assertThat(check.exitCode()).isEqualTo(1);

            CommandRun export = run("snapshot", "export", directory + "/snapshot");
            assertThat(export.err()).containsOnlyOnce(UNCHECKED).contains(REASON);
            assertThat(export.exitCode()).isZero();

            awaitLine(node, log, UNCHECKED);
        } finally {
            node.destroy();
            if (!node.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)) {
                node.destroyForcibly();
            }
        }
    }

    private CommandRun run(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--data-dir=" + directory.resolve("data"));
        return CommandRun.of(all);
    }

    private static void awaitLine(Process node, Path log, String text) {
        Polling.everyMillis(100)
                .await(text, () -> !node.isAlive() || Files.readString(log).contains(text));
        assertThat(log).content().contains(text);
    }

    private Process startNode(Path log) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        writeOtherVersion() + File.pathSeparator + System.getProperty("java.class.path"),
                        "io.unibus.node.cli.Main",
                        "node",
                        "--data-dir=" + directory.resolve("data"),
                        "--backup-dir=" + Files.createDirectory(directory.resolve("backups")),
                        "--op-timeout=30s",
                        "--http=127.0.0.1:0",
                        "--nats=127.0.0.1:0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Returns a directory for the front of the class path. */
    private Path writeOtherVersion() throws IOException {
        Path classes = directory.resolve("classes");
        for (String platform : NatsBinary.platforms()) {
            String name = "io/unibus/embeddednats/" + platform + "/nats-server.properties";
            try (InputStream real = Objects.requireNonNull(NatsBinary.class.getResourceAsStream("/" + name))) {
                String text = new String(real.readAllBytes(), StandardCharsets.UTF_8);
                Files.createDirectories(classes.resolve(name).getParent());
                Files.writeString(classes.resolve(name), text.replaceFirst("version=.*", "version=2.99.0"));
            }
        }
        return classes;
    }
}
