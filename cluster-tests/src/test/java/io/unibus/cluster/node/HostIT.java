package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.cluster.Await;
import io.unibus.cluster.Http;
import io.unibus.cluster.Mount;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a running node while the disk of its host fills up, and while an operator works beside it. */
final class HostIT {
    private static final int WRITES_UNTIL_FULL = 20_000;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity alice = Identity.generate(Randoms.secure(Settings.random()));
    private final Random random = Settings.random();

    @Test
    void aFullDiskRefusesWritesAndLosesNothing() throws IOException {
        Path data = scenario.directory("data");
        Mount mount = Mount.at(data, "size=96m,mode=0700");
        scenario.closeAfterwards(mount);
        NodeProcess node = scenario.aNode().start();
        var url = node.awaitReady().http();
        ControlPlaneClient client = ControlPlaneClient.of(url, alice);
        List<RoomId> acknowledged = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            acknowledged.add(createRoom(client));
        }
        Path filler = mount.fill();

        assertThatThrownBy(() -> {
                    for (int i = 0; i < WRITES_UNTIL_FULL; i++) {
                        acknowledged.add(createRoom(client));
                    }
                })
                .isInstanceOfSatisfying(ProblemException.class, problem -> {
                    assertThat(problem.status()).isEqualTo(503);
                    assertThat(problem.code()).isEqualTo("store-unavailable");
                    assertThat(problem.detail()).contains("nothing was written");
                });
        Await.until("/readyz to say so", HangLimit.DURATION, () -> isNotReadyBecauseFull(node));
        assertThat(rooms(client)).as("reads go on").containsAll(acknowledged);

        Files.delete(filler);
        Await.until("the node to be ready again", HangLimit.DURATION, () -> Http.isReady(url));
        acknowledged.add(createRoom(client));
        node.stop();
        assertThat(Files.readString(data.resolve("audit.log")))
                .as("the audit log, though its disk was full")
                .contains(acknowledged.stream()
                        .map(room -> "\"what\":\"room-created\",\"room\":\"" + room.value() + "\"")
                        .toList());

        NodeProcess again = scenario.aNode().start();
        assertThat(rooms(ControlPlaneClient.of(again.awaitReady().http(), alice)))
                .as("rooms after a restart")
                .containsExactlyInAnyOrderElementsOf(acknowledged);
        System.out.printf("HostIT: %d rooms acknowledged around a full disk%n", acknowledged.size());
    }

    private static boolean isNotReadyBecauseFull(NodeProcess node) {
        Http.Answer answer = Http.get(node.awaitReady().http(), "/readyz");
        return answer.status() == 503
                && answer.body().contains("cannot accept writes")
                && node.getAsOperator("/status").body().contains("the disk is full");
    }

    private RoomId createRoom(ControlPlaneClient client) {
        RoomId id = new RoomId("r" + Long.toUnsignedString(random.nextLong(), 36));
        client.createRoom(new CreateRoomRequest(Optional.of(id), Optional.empty(), new RoomPolicy(false), Map.of()));
        return id;
    }

    private List<RoomId> rooms(ControlPlaneClient client) {
        return client.roomsOf(alice.endpoint()).stream().map(MemberRoom::roomId).toList();
    }

    @Test
    void aUserAddedOnTheHostIsKnownToTheRunningNode() {
        NodeProcess node = scenario.aNode().start();
        ControlPlaneClient client = ControlPlaneClient.of(node.awaitReady().http(), alice);
        assertThatThrownBy(client::users)
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        problem -> assertThat(problem.code()).isEqualTo("admin-only"));
        scenario.addAdmin(alice.endpoint());
        assertThat(client.user(alice.endpoint()).handle().value()).startsWith("admin-");
        assertThat(client.users()).hasSize(1);
    }
}
