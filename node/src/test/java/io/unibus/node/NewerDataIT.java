package io.unibus.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.node.cli.CommandRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Data that a newer unibus has written is refused with a message that says so, and stays as it is. */
final class NewerDataIT {
    private static final String NEWER = "has format version 99, newer than the 1 that this unibus knows";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sqlite | format-version | unibus-data-directory-99
            sqlite | cluster.key    | unibus-cluster-key-99:a-secret-of-another-form
            kv     | cluster.json   | {"format_version":99,"disk":["of another form"]}
            """)
    void nodeDoesNotStart(String store, String name, String content) throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack("0.1", store, directory);
        Path file = Files.writeString(fixture.dataDir().resolve(name), content);

        assertThatThrownBy(fixture::startNode)
                .isInstanceOfSatisfying(
                        FatalException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.CONFIGURATION))
                .hasMessageContaining(NEWER)
                .hasMessageNotContaining("another form")
                .hasMessageNotContaining("a-secret");
        assertThat(file).hasContent(content);
    }

    @Test
    void nodeRecordsTheVersionOfADirectoryThatNamesNone() {
        ReleaseFixture fixture = ReleaseFixture.unpack("0.1", "sqlite", directory);

        fixture.startNode().close();

        assertThat(fixture.dataDir().resolve("format-version")).hasContent("unibus-data-directory-1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            data/format-version     | unibus-data-directory-99 | user revoke bob --data-dir DIR/data
            data/unibus.db.migrated | {"format_version":99}    | user list --data-dir DIR/data
            sealed.unibus           | unibus-sealed-99         | snapshot verify DIR/sealed.unibus
            """)
    void commandRefuses(String name, String content, String command) throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack("0.0", "sqlite", directory);
        Files.writeString(directory.resolve(name), content);

        assertRefused(command, NEWER, fixture.dataDir().resolve("unibus.db"));
        assertThat(directory.resolve(name)).hasContent(content);
    }

    @ParameterizedTest
    @CsvSource({"user list", "user revoke bob", "snapshot export DIR/now.unibus"})
    void databaseIsRefused(String command) throws IOException, SQLException {
        Path database =
                ReleaseFixture.unpack("0.1", "sqlite", directory).dataDir().resolve("unibus.db");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA user_version = 99");
        }

        assertRefused(command + " --data-dir DIR/data", "version 99, newer than", database);
    }

    @Test
    void snapshotIsNotImported() throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack("0.0", "sqlite", directory);
        String snapshot = Files.readString(fixture.snapshot(), StandardCharsets.UTF_8);
        Files.writeString(fixture.snapshot(), snapshot.replaceFirst(":1}", ":99}"));

        assertRefused(
                "snapshot import DIR/snapshot.unibus --data-dir DIR/data",
                "the snapshot has version 99",
                fixture.dataDir().resolve("unibus.db"));
    }

    private void assertRefused(String command, String message, Path untouched) throws IOException {
        byte[] before = Files.readAllBytes(untouched);

        CommandRun run = CommandRun.of(command.replace("DIR/", directory + "/"));

        assertThat(run.exitCode()).isNotZero();
        assertThat(run.err()).contains(message);
        assertThat(untouched).hasBinaryContent(before);
    }
}
