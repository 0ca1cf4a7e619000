package io.unibus.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a peer in Node.js, with the libraries for NATS and for signed requests that others made, is served by a node that lets in
 * proven users only. Skipped without Node.js.
 */
final class NodeJsPeerIT {
    private final Identity alice = Identity.generate(new SecureRandom());

    @TempDir
    private Path directory;

    private TestNode node;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        NodeJsProgram.install();
        node = TestNode.start(directory.resolve("data"), Map.of(NodeOption.BUS_AUTH, "enforce"));
        node.addUser(alice, "alice", UserRole.MEMBER);
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
    }

    @Test
    void requestsSignedByAnotherLibraryAreTaken() throws IOException, InterruptedException {
        Path seed = directory.resolve("bob.seed");
        Identity bob = Identity.create(seed);
        node.addUser(bob, "bob", UserRole.MEMBER);

        JsonObject room = request(seed, "POST", "/rooms", "{\"policy\":{\"encrypted\":false}}");
        String id = room.requiredString("room_id");
        assertThat(request(seed, "GET", "/rooms/" + id + "?x=%2F%20&y").requiredString("room_id"))
                .isEqualTo(id);
        assertThatThrownBy(() -> request(seed, "GET", "/rooms/absent")).hasMessageContaining("404 room-not-found");
    }

    private JsonObject request(Path seed, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(node.http().toString(), seed.toString()));
        command.addAll(List.of(words));
        return JsonObject.parse(NodeJsProgram.run("request.mjs", command).getBytes(UTF_8));
    }

    @Test
    void aPeerInNodeJsTalksInALiveRoom() throws Exception {
        Path seed = directory.resolve("bob.seed");
        Identity bob = Identity.create(seed);
        node.addUser(bob, "bob", UserRole.MEMBER);
        BlockingQueue<RoomMessage> heard = new LinkedBlockingQueue<>();
        try (UnibusClient client =
                UnibusClient.builder(node.http()).identity(alice).stateless().connect()) {
            BusRoom room = client.createRoom();
            room.invite(bob.endpoint());
            room.subscribe(heard::add);
            Process peer = NodeJsProgram.start(
                    "room-peer.mjs",
                    node.http().toString(),
                    seed.toString(),
                    room.id().value(),
                    "--nats",
                    node.bus());
            try (BufferedReader printed = peer.inputReader(UTF_8);
                    Writer input = peer.outputWriter(UTF_8)) {
                RoomMessage first = null;
                while (first == null) { // the bus lets alice hear her new room a moment later
                    input.write("hello from Node.js\n");
                    input.flush();
                    first = heard.poll(500, TimeUnit.MILLISECONDS);
                }
                assertThat(first.text()).isEqualTo("hello from Node.js");
                assertThat(first.sender()).contains(bob.endpoint());

                room.publish("hello from Java").get(HangLimit.SECONDS, TimeUnit.SECONDS);
                JsonObject answer = JsonObject.parse(printed.readLine().getBytes(UTF_8));
                assertThat(answer.requiredString("text")).isEqualTo("hello from Java");
                assertThat(answer.requiredString("sender"))
                        .isEqualTo(alice.endpoint().nkey());

                peer.destroy();
                assertThat(peer.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
                assertThat(peer.exitValue()).isZero();
            } finally {
                peer.destroyForcibly();
            }
        }
    }
}
