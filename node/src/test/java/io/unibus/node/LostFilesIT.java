package io.unibus.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes or replaces the files of a running node. */
final class LostFilesIT {
    private final Identity alice = Identity.generate(new SecureRandom());

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @SuppressWarnings("NullAway.Init")
    private TestNode node;

    @BeforeEach
    void start() {
        node = TestNode.start(directory.resolve("data"), Map.of());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void withoutItsDatabaseANodeAcknowledgesNothingAndCommandsSaySo() throws IOException {
        node.addUser(alice, "alice", UserRole.ADMIN);
        ControlPlaneClient client = node.client(alice);
        createRoom(client);
        Path database = directory.resolve("data/unibus.db");
        Files.move(database, directory.resolve("away"));

        assertThatThrownBy(() -> createRoom(client))
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        problem -> assertThat(problem.status()).isEqualTo(503));
        for (String command : new String[] {"user list", "user add " + alice.endpoint() + " --handle x"}) {
            CommandRun run = CommandRun.of(command + " --data-dir " + directory.resolve("data"));
            assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE.code());
            assertThat(run.err()).contains("removed or replaced").contains("restart");
        }
        CommandRun status = CommandRun.of("status --data-dir " + directory.resolve("data"));
        assertThat(status.out()).contains("unibus.db was removed or replaced");
        assertThat(database).doesNotExist();

        Files.move(directory.resolve("away"), database);
        createRoom(client);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "data/jetstream", "data/lock"})
    void withoutItsLockOrStreamsANodeEnds(String lost) throws IOException {
        Files.move(directory.resolve(lost), directory.resolve("away"));
        FatalException end = catchThrowableOfType(FatalException.class, node.node()::awaitEnd);
        assertThat(end).hasMessageContaining("removed or replaced");
        assertThat(end.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    }

    private static void createRoom(ControlPlaneClient client) {
        client.createRoom(new CreateRoomRequest(Optional.empty(), Optional.empty(), new RoomPolicy(false), Map.of()));
    }
}
