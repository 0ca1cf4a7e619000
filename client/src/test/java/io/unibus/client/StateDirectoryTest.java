package io.unibus.client;

import static io.unibus.client.StateDirectoryUser.ROOM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.client.internal.state.PositionStore;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateDirectoryTest {
    private final SeededRandom random = SeededRandom.fresh();
    private final Identity owner = Identity.generate(random);

    @TempDir
    private Path temporary;

    private Path directory;

    @BeforeEach
    void nameDirectory() throws IOException {
        directory = temporary.toRealPath().resolve("alice.seed.state");
    }

    @Test
    void itIsMadeBesideTheSeedForItsOwnerAlone() throws IOException {
        try (StateDirectory state =
                StateDirectory.open(StateDirectory.pathBeside(temporary.resolve("alice.seed")), Duration.ZERO)) {
            FakeRoom room = FakeRoom.madeBy(owner, random);
            state.pins()
                    .append(
                            room.links(),
                            PinnedChain.of(room.links(), room.chain().orElseThrow()));

            assertThat(permissions(directory)).isEqualTo("rwx------");
            assertThat(permissions(directory.resolve("rooms"))).isEqualTo("rwx------");
            assertThat(directory.resolve("lock")).isRegularFile();
            assertThat(directory.resolve("rooms/" + room.id + ".links")).isRegularFile();
        }
    }

    @Test
    void versionIsRecordedAgainIfALossOfPowerLeftItBlank() throws IOException {
        StateDirectory.open(directory, Duration.ZERO).close();
        Path version = directory.resolve("format-version");
        assertThat(version).hasContent("unibus-state-directory-1");
        Files.write(version, new byte[25]);

        StateDirectory.open(directory, Duration.ZERO).close();

        assertThat(version).hasContent("unibus-state-directory-1");
    }

    @Test
    void directoryOfANewerUnibusIsRefusedAndNotChanged() throws IOException {
        Path version = Files.createDirectory(directory).resolve("format-version");
        Files.writeString(version, "unibus-state-directory-2\n");

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> StateDirectory.open(directory, Duration.ZERO))
                .withMessage("the state directory " + directory + " has format version 2, newer than the 1 that this"
                        + " unibus knows: use the unibus that wrote it, or a newer one; it was not changed");
        assertThat(directory.toFile().list()).containsExactly("format-version");
        assertThat(version).hasContent("unibus-state-directory-2");
    }

    @Test
    void directoryOfAnUnknownFormatIsRefused() throws IOException {
        Files.writeString(Files.createDirectory(directory).resolve("format-version"), "unibus-data-directory-1\n");

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> StateDirectory.open(directory, Duration.ZERO))
                .withMessageContaining("names no format of a state directory");
    }

    @Test
    void aDirectoryThatOthersMayEnterIsRefused() throws IOException {
        Files.createDirectory(directory);
        for (String mode : List.of("rwxr-x---", "rwx-----x", "rwx---r--")) {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(mode));

            assertThatExceptionOfType(StateDirectoryException.class)
                    .isThrownBy(() -> StateDirectory.open(directory, Duration.ZERO))
                    .withMessageContaining("run `chmod 700 " + directory + "`");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aFileInItsPlaceIsRefused() throws IOException {
        Files.createFile(directory);

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> StateDirectory.open(directory, Duration.ZERO))
                .withMessageContaining("cannot use the state directory " + directory);
    }

    @Test
    void lockOutlastsAnotherUserOfTheDirectoryInItsProcess() throws Exception {
        StateDirectory first = StateDirectory.open(directory, Duration.ZERO);
        Path link = Files.createSymbolicLink(temporary.resolve("link"), directory);
        try (StateDirectory second = StateDirectory.open(link, Duration.ZERO)) {
            PositionStore position = second.memory().positions(ROOM, "billing");
            first.close();
            first.close();

            assertThat(answerOfAnotherProcess("read")).contains("is in use");
            position.close();
        }
        assertThat(answerOfAnotherProcess("read")).startsWith("reading");
    }

    @Test
    void nameOfAReaderIsExclusiveUntilItsProcessEnds() throws Exception {
        Process user = startUser("read");
        try (BufferedReader output = reader(user);
                StateDirectory state = StateDirectory.open(directory, Duration.ZERO)) {
            assertThat(output.readLine()).startsWith("reading");
            state.memory().positions(ROOM, "other").close();
            assertThatExceptionOfType(StateDirectoryException.class)
                    .isThrownBy(() -> state.memory().positions(ROOM, "billing"))
                    .withMessageContaining("the saved position billing of room build-room is in use");

            end(user.destroyForcibly());

            state.memory().positions(ROOM, "billing").close();
        } finally {
            end(user.destroyForcibly());
        }
    }

    @Test
    void closingReleasesTheNamesOfItsReaders() {
        StateDirectory first = StateDirectory.open(directory, Duration.ZERO);
        try (StateDirectory second = StateDirectory.open(directory, Duration.ZERO);
                PositionStore stillOpen = first.memory().positions(ROOM, "billing")) {
            stillOpen.write(new MessagePosition(5, 1));
            first.close();

            try (PositionStore taken = second.memory().positions(ROOM, "billing")) {
                assertThat(taken.read()).contains(new MessagePosition(5, 1));
            }
        }
    }

    @Test
    void processesThatJoinAtOnceLoseNoRoom() throws Exception {
        Process user = startUser("join");
        try (BufferedReader output = reader(user);
                StateDirectory state = StateDirectory.open(directory, Duration.ZERO)) {
            assertThat(output.readLine()).isEqualTo("joining");
            StateDirectoryUser.joinMany(state, "own");
            assertThat(output.readLine()).isNull();

            assertThat(state.memory().joined()).hasSize(2 * StateDirectoryUser.JOINS);
        } finally {
            end(user);
        }
    }

    @Test
    void chainsSurviveARestart() {
        FakeRoom room = FakeRoom.madeBy(owner, random);
        room.joinBy(owner, Identity.generate(random).endpoint(), MemberRole.MEMBER);
        room.rekeyBy(owner, random);
        PinnedChain chain = PinnedChain.of(room.links(), room.chain().orElseThrow());
        try (StateDirectory state = StateDirectory.open(directory, Duration.ZERO)) {
            state.pins().append(room.links(), chain);
        }

        try (StateDirectory state = StateDirectory.open(directory, Duration.ZERO)) {
            PinnedChain kept = state.pins().find(room.id).orElseThrow();

            assertThat(kept.state()).isEqualTo(chain.state());
            assertThat(kept.head()).isEqualTo(chain.head());
        }
    }

    @Test
    void usersOfOneDirectoryKeepEachLinkOnce() throws Exception {
        try (FakeNode node = FakeNode.start();
                StateDirectory state = StateDirectory.open(directory, Duration.ZERO)) {
            FakeRoom room = node.add(FakeRoom.madeBy(owner, random));
            for (int i = 0; i < 10; i++) {
                room.rekeyBy(owner, random);
            }
            room.pageOf(1);
            List<CompletableFuture<Void>> users = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                Rooms rooms = new Rooms(ControlPlaneClient.of(node.url(), owner), owner, state);
                users.add(CompletableFuture.runAsync(() -> rooms.verify(room.id)));
            }
            for (CompletableFuture<Void> user : users) {
                user.get(HangLimit.SECONDS, TimeUnit.SECONDS);
            }

            assertThat(directory.resolve("rooms/" + room.id + ".links"))
                    .hasContent(String.join(
                            "\n",
                            room.links().stream()
                                    .map(RoomLink::encoded)
                                    .map(link -> link.base64url())
                                    .toList()));
        }
    }

    private String answerOfAnotherProcess(String action) throws Exception {
        Process user = startUser(action);
        try (BufferedReader output = reader(user)) {
            String line = output.readLine();
            user.getOutputStream().close();
            return line;
        } finally {
            end(user);
        }
    }

    private Process startUser(String action) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        StateDirectoryUser.class.getName(),
                        directory.toString(),
                        action)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static BufferedReader reader(Process process) {
        return new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
    }

    private static void end(Process process) throws InterruptedException {
        if (!process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
