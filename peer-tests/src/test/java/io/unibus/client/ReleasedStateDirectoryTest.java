package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.state.DeletedRooms;
import io.unibus.gateway.port.FirstWorkers;
import io.unibus.node.ReleaseFixture;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomLinks;
import io.unibus.protocol.chain.RoomLink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens a state directory that a release really wrote. No node runs, so nothing can be fetched anew. */
final class ReleasedStateDirectoryTest {
    @ParameterizedTest
    @ValueSource(strings = {"0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7"})
    void directoryHasTheChainsThatItsPeerSigned(String version, @TempDir Path directory) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, "sqlite", directory);
        List<ReleaseFixture.Answer> chains = fixture.answers().stream()
                .filter(answer -> answer.path().endsWith("/links") && answer.status() == 200)
                .toList();

        try (StateDirectory state =
                StateDirectory.open(StateDirectory.pathBeside(fixture.seed("alice")), Duration.ZERO)) {
            assertThat(chains).hasSizeGreaterThanOrEqualTo(2).allSatisfy(chain -> {
                RoomId room = new RoomId(chain.path().split("/", -1)[2]);
                RoomLinks served =
                        RoomLinks.fromJson(JsonObject.parse(chain.body().getBytes(StandardCharsets.UTF_8)));

                assertThat(state.pins().links(room, 1).stream().map(RoomLink::encoded))
                        .isEqualTo(served.links());
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3", "0.4", "0.5", "0.6", "0.7"})
    void deletedRoomsKeepTheirTombstonesAndTheirOrder(String version, @TempDir Path directory) throws IOException {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, "sqlite", directory);
        List<RoomId> rooms = Files.readAllLines(directory.resolve("deleted.txt")).stream()
                .map(RoomId::new)
                .toList();

        try (StateDirectory state =
                StateDirectory.open(StateDirectory.pathBeside(fixture.seed("alice")), Duration.ZERO)) {
            DeletedRooms deleted = new DeletedRooms(state.state());
            assertThat(rooms).filteredOn(deleted::hasTombstone).isEqualTo(rooms.subList(0, 15));

            for (int number = 0; number < 2 * DeletedRooms.BATCH; number++) {
                deleted.add(new RoomId("later" + number), room -> true);
            }
            assertThat(rooms).allMatch(deleted::hasTombstone);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3", "0.4", "0.5", "0.6", "0.7"})
    void portKeepsTheMemberThatFirstOfferedIt(String version, @TempDir Path directory) {
        ReleaseFixture fixture = ReleaseFixture.unpack(version, "sqlite", directory);
        Path ports = StateDirectory.pathBeside(fixture.seed("bob")).resolve("ports");
        RoomId room = fixture.answers().stream()
                .filter(answer ->
                        answer.path().matches("/rooms/[^/]+") && answer.body().contains("team.shared"))
                .map(answer -> new RoomId(answer.path().split("/", -1)[2]))
                .findFirst()
                .orElseThrow();

        assertThat(FirstWorkers.of(ports, room, "web").read())
                .containsExactly(fixture.identity("alice").endpoint());
    }
}
