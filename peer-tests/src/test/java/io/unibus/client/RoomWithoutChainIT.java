package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Headers;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.Member;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests encrypted rooms that programs for version 0.0 create and change, with unsigned requests and without links, and
 * what the library and the commands make of them.
 */
final class RoomWithoutChainIT {
    @Nested
    final class InSqliteWithBusAuthOff extends OnNode {
        InSqliteWithBusAuthOff() {
            super(Map.of());
        }
    }

    @Nested
    final class InBucketsWithBusAuthSoft extends OnNode {
        InBucketsWithBusAuthSoft() {
            super(Map.of(NodeOption.STORE, "kv", NodeOption.BUS_AUTH, "soft"));
        }
    }

    /** The tests, on one node. Each begins with a new room of Alice. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class OnNode {
        private final SecureRandom random = new SecureRandom();
        private final RoomSecret secret = RoomSecret.generate(random);
        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final Map<NodeOption, String> options;
        private final Endpoint bob = Identity.generate(random).endpoint();
        private final Endpoint carol = Identity.generate(random).endpoint();

        private TestNode node;
        private Path directory;
        private Identity owner;
        private Endpoint alice;
        private RoomId room;

        OnNode(Map<NodeOption, String> options) {
            this.options = options;
        }

        @BeforeAll
        void start(@TempDir Path dataDir) {
            node = TestNode.start(dataDir, options);
        }

        @AfterAll
        void stop() {
            node.close();
        }

        @BeforeEach
        void createRoom(@TempDir Path ofTest) throws Exception {
            directory = ofTest;
            owner = Identity.create(directory.resolve("alice.seed"));
            alice = owner.endpoint();
            room = new RoomId("of-" + alice);
            assertThat(send(alice, "POST", "/rooms", "{'room_id':'" + room + "','keys':" + keys(1, alice) + "}"))
                    .isEqualTo("201");
        }

        @Test
        void membersAreInvitedAndRemovedAndLeaveWithoutLinks() throws Exception {
            assertThat(invite(bob, 1)).isEqualTo("201");
            assertThat(invite(carol, 1)).isEqualTo("201");
            assertThat(remove(bob, carol)).isEqualTo("403 owner-only");
            assertThat(remove(carol, carol)).isEqualTo("204");
            assertThat(invite(carol, 1)).isEqualTo("409 rekey-required");
            assertThat(rekey(2, "", alice)).isEqualTo("422 keys-do-not-cover-members");
            assertThat(rekey(2, "'" + bob + "'", alice)).isEqualTo("200");
            assertThat(invite(carol, 1)).isEqualTo("409 epoch-conflict");
            assertThat(invite(carol, 2)).isEqualTo("201");
            assertThat(remove(alice, carol)).isEqualTo("204");

            ControlPlaneClient client = node.client(owner);
            assertThat(client.members(room)).extracting(Member::endpoint).containsExactly(alice);
            assertThat(client.links(room, 1).links()).isEmpty();
            assertThat(RoomSecret.open(client.key(room).sealedKey(), room, new Epoch(2), owner)
                            .bytes())
                    .isEqualTo(secret.bytes());
        }

        @Test
        void nodeChoosesTheIdIfTheCreatorDoesNot() throws Exception {
            assertThat(send(alice, "POST", "/rooms", "{'keys':" + keys(1, alice) + "}"))
                    .isEqualTo("201");

            assertThat(node.client(owner).roomsOf(alice))
                    .hasSize(2)
                    .anyMatch(listed -> listed.roomId().isGenerated());
        }

        @Test
        void adoptedRoomTakesNoChangeWithoutALink() throws Exception {
            assertThat(invite(bob, 1)).isEqualTo("201");

            assertThat(run("room adopt --yes " + room).exitCode()).isZero();

            assertThat(List.of(invite(carol, 2), rekey(3, "", alice, bob), remove(alice, bob), remove(bob, bob)))
                    .containsOnly("422 link-does-not-match");
        }

        @Test
        void commandsSayOnceThatAnOwnerAdoptsTheRoom() {
            for (String command : List.of(
                    "send ROOM hello",
                    "listen ROOM",
                    "room invite ROOM " + bob,
                    "room remove ROOM " + bob,
                    "room rekey ROOM",
                    "room verify ROOM")) {
                CommandRun run = run(command.replace("ROOM", "room." + room));

                assertThat(run.exitCode()).as(command).isEqualTo(1);
                assertThat(run.err().lines())
                        .as(command)
                        .singleElement()
                        .asString()
                        .contains("an owner adds one with `unibus room adopt " + room + "`");
            }
            assertThat(run("room adopt --yes " + room).exitCode()).isZero();
            assertThat(run("send " + room + " hello")).isEqualTo(new CommandRun(0, "", ""));
        }

        @Test
        void commandForAnotherRoomDoesNotMentionIt() {
            RoomId other = new Rooms(node.client(owner), owner)
                    .create(Optional.empty(), RoomPolicy.DEFAULT)
                    .roomId();

            assertThat(run("send " + other + " hello")).isEqualTo(new CommandRun(0, "", ""));
        }

        @Test
        void runningClientReportsTheRoomOnceAndUsesItOnlyAfterTheAdoption() throws Exception {
            try (WatchedPeer bot = new WatchedPeer(directory)) {
                assertThat(invite(bot.endpoint(), 1)).isEqualTo("201");
                UnibusClient client = bot.connect(node.http());
                CompletableFuture<BusRoom> joined = new CompletableFuture<>();
                client.onRoom(joined::complete);
                client.acceptInvitationsFrom(alice);
                assertThatExceptionOfType(ProblemException.class)
                        .isThrownBy(() -> client.room(room))
                        .withMessageContaining("unibus room adopt " + room);
                assertThat(client.invitations()).isEmpty();
                assertThat(joined).isNotDone();

                assertThat(run("room adopt --yes " + room).exitCode()).isZero();

                assertThat(joined.get(HangLimit.SECONDS, TimeUnit.SECONDS).id()).isEqualTo(room);
                assertThat(bot.broken()).singleElement().isInstanceOf(ProblemException.class);
            }
        }

        private CommandRun run(String command) {
            return CommandRun.of(command + " --url " + node.http() + " --identity " + directory.resolve("alice.seed"));
        }

        private String invite(Endpoint invited, int epoch) throws Exception {
            return send(
                    alice,
                    "POST",
                    "/rooms/" + room + "/members",
                    "{'endpoint':'" + invited + "','epoch':" + epoch + ",'sealed_key':" + key(epoch, invited) + "}");
        }

        private String rekey(int epoch, String removed, Endpoint... remaining) throws Exception {
            return send(
                    alice,
                    "POST",
                    "/rooms/" + room + "/rekey",
                    "{'epoch':" + epoch + ",'keys':" + keys(epoch, remaining) + ",'remove':[" + removed + "]}");
        }

        private String remove(Endpoint caller, Endpoint member) throws Exception {
            return send(caller, "DELETE", "/rooms/" + room + "/members/" + member, "");
        }

        private String keys(int epoch, Endpoint... recipients) {
            return Arrays.stream(recipients)
                    .map(recipient -> "'" + recipient + "':" + key(epoch, recipient))
                    .collect(Collectors.joining(",", "{", "}"));
        }

        private String key(int epoch, Endpoint recipient) {
            return "'" + secret.seal(room, new Epoch(epoch), alice, recipient).base64url() + "'";
        }

        /**
         * Returns the status of the answer, followed by the code if it is a problem.
         *
         * @param json with single quotes in place of double ones
         */
        private String send(Endpoint caller, String method, String path, String json)
                throws IOException, InterruptedException {
            HttpRequest request = HttpRequest.newBuilder(node.http().resolve(path))
                    .timeout(HangLimit.DURATION)
                    .header(Headers.ENDPOINT, caller.nkey())
                    .method(method, BodyPublishers.ofString(json.replace('\'', '"')))
                    .build();
            HttpResponse<byte[]> answer = http.send(request, BodyHandlers.ofByteArray());
            return answer.statusCode() < 400
                    ? Integer.toString(answer.statusCode())
                    : answer.statusCode() + " "
                            + JsonObject.parse(answer.body()).requiredString("code");
        }
    }
}
