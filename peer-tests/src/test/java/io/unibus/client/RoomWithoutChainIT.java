package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.unibus.node.TestNode;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.storage.NodeStore;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Headers;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.Store;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests encrypted rooms that version 0.0 has stored, without links: what a node permits in them, and what the library and
 * the commands make of them.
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
        private static final Instant STORED_AT = Instant.parse("2026-01-01T00:00:00Z");

        private final SecureRandom random = new SecureRandom();
        private final RoomSecret secret = RoomSecret.generate(random);
        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final Map<NodeOption, String> options;
        private final Endpoint bob = Identity.generate(random).endpoint();
        private final Endpoint carol = Identity.generate(random).endpoint();

        private TestNode node;
        private Path dataDir;
        private Path directory;
        private Identity owner;
        private Endpoint alice;
        private RoomId room;

        OnNode(Map<NodeOption, String> options) {
            this.options = options;
        }

        @BeforeAll
        void start(@TempDir Path ofNode) {
            dataDir = ofNode;
            node = TestNode.start(dataDir, options);
        }

        @AfterAll
        void stop() {
            node.close();
        }

        @BeforeEach
        void createRoom(@TempDir Path ofTest) throws IOException {
            directory = ofTest;
            owner = Identity.create(directory.resolve("alice.seed"));
            alice = owner.endpoint();
            room = new RoomId("of-" + alice);
            CreateRoomRequest creation = new CreateRoomRequest(
                    Optional.of(room), Optional.empty(), RoomPolicy.DEFAULT, Map.of(alice, sealedFor(alice)));
            inStore(store ->
                    valueOf(NewRoom.decide(creation, room, alice, STORED_AT).flatMap(store::createRoom)));
            awaitMember(alice);
        }

        @Test
        void membersAreRemovedAndLeaveWithoutLinksButNobodyJoins() throws Exception {
            storeMember(bob);
            assertThat(List.of(invite(carol, 1), rekey(2, "", alice, bob))).containsOnly("422 link-does-not-match");
            storeMember(carol);
            assertThat(remove(bob, carol)).isEqualTo("403 owner-only");
            assertThat(remove(carol, carol)).isEqualTo("204");
            assertThat(remove(alice, bob)).isEqualTo("204");

            ControlPlaneClient client = node.client(owner);
            assertThat(client.members(room)).extracting(Member::endpoint).containsExactly(alice);
            assertThat(client.links(room, 1).links()).isEmpty();
            assertThat(RoomSecret.open(client.key(room).sealedKey(), room, Epoch.FIRST, owner)
                            .bytes())
                    .isEqualTo(secret.bytes());
        }

        @Test
        void noNewRoomIsCreatedWithoutALink() throws Exception {
            assertThat(send(alice, "POST", "/rooms", "{'keys':" + keys(1, alice) + "}"))
                    .isEqualTo("422 link-does-not-match");

            assertThat(node.client(owner).roomsOf(alice)).hasSize(1);
        }

        @Test
        void adoptedRoomTakesNoChangeWithoutALink() throws Exception {
            storeMember(bob);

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
                storeMember(bot.endpoint());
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

        private void storeMember(Endpoint member) {
            InviteRequest request =
                    new InviteRequest(member, MemberRole.MEMBER, Epoch.FIRST, Optional.of(sealedFor(member)));
            inStore(store -> assertThat(store.commit(
                            valueOf(store.findRoom(room).orElseThrow().invite(request, STORED_AT))))
                    .isPresent());
            awaitMember(member);
        }

        private void awaitMember(Endpoint member) {
            ControlPlaneClient client = node.client(owner);
            await().atMost(HangLimit.DURATION)
                    .ignoreExceptionsInstanceOf(ProblemException.class)
                    .untilAsserted(() -> assertThat(client.members(room))
                            .extracting(Member::endpoint)
                            .contains(member));
        }

        /** Writes into the store past the node, which creates no such records. */
        private void inStore(Consumer<Store> write) {
            if (!options.containsKey(NodeOption.STORE)) {
                try (Store store = NodeStore.open(dataDir, TestNode.OP_TIMEOUT)) {
                    write.accept(store);
                }
                return;
            }
            try (ControlAccount account =
                            ControlAccount.logIn(node.bus(), dataDir.resolve("cluster.key"), Optional.empty());
                    Store store = NodeStore.openReplicated(account::connection, TestNode.OP_TIMEOUT)) {
                write.accept(store);
            }
        }

        private static <T> T valueOf(Outcome<T> outcome) {
            return ((Outcome.Done<T>) outcome).value();
        }

        private SealedKey sealedFor(Endpoint recipient) {
            return secret.seal(room, Epoch.FIRST, alice, recipient);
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
