package io.unibus.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares exit code and standard error of wrong invocations with a golden file. To add one, add its line
 * {@code $ unibus ...} there. To write the file anew, run this test with {@code -Dunibus.golden.write=true}, and read
 * what has changed.
 */
class WrongUsageTest {
    private static final Path GOLDEN = Path.of("src/test/resources/io/unibus/node/cli/wrong-usage.txt");
    private static final String ENDPOINT = "UDXU4RCSJNZOIQHZNWXHXORDPRTGNJAHAHFRGZNEEJCPQTT2M7NLCNF4";
    private static final String PROMPT = "$ unibus";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @BeforeEach
    void makeFiles() throws IOException {
        Files.createDirectory(directory.resolve("folder"));
        writePrivate("empty.txt", "");
        writePrivate("notes.txt", "remember the milk\n");
        Files.writeString(directory.resolve("typo.properties"), "htpp=127.0.0.1:9000\n");
        Files.createSymbolicLink(directory.resolve("loop"), directory.resolve("loop"));
        succeed("identity new DIR/alice.seed");
        Files.copy(directory.resolve("alice.seed"), directory.resolve("open.seed"));
        Files.setPosixFilePermissions(directory.resolve("open.seed"), PosixFilePermissions.fromString("rw-r--r--"));
        succeed("user add ENDPOINT --handle alice --admin --data-dir DIR/data");
        succeed("snapshot export DIR/backup.unibus --data-dir DIR/data");
        succeed("snapshot export DIR/sealed.unibus --data-dir DIR/data --to ENDPOINT");
    }

    @Test
    void everyMessageIsThatOfTheGoldenFile() throws IOException {
        String golden = Files.readString(GOLDEN);
        StringBuilder actual = new StringBuilder();
        List<String> invocations =
                golden.lines().filter(line -> line.startsWith(PROMPT)).toList();
        for (String invocation : invocations) {
            CommandRun run = run(invocation.substring(PROMPT.length()).strip());
            actual.append(invocation).append("\nexit code ").append(run.exitCode());
            actual.append('\n').append(withoutPaths(run.err())).append('\n');
        }
        if (Boolean.getBoolean("unibus.golden.write")) {
            Files.writeString(GOLDEN, actual, StandardCharsets.UTF_8);
        } else {
            assertThat(actual.toString()).isEqualTo(golden);
        }
        assertThat(actual).doesNotContain("\tat ");
    }

    private void writePrivate(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private void succeed(String words) {
        CommandRun run = run(words);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private CommandRun run(String words) {
        return CommandRun.of(words.replace("DIR/", directory + "/").replace("ENDPOINT", ENDPOINT));
    }

    private String withoutPaths(String text) {
        return text.replace(directory + "/", "DIR/").replace(ENDPOINT, "ENDPOINT");
    }
}
