package io.unibus.cli.room;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ChangedClient;
import io.unibus.client.ClientException;
import io.unibus.client.ClientListener;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageHistory;
import io.unibus.client.Profile;
import io.unibus.client.Receipt;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.file.FileUpload;
import io.unibus.gateway.port.TcpExposure;
import io.unibus.gateway.port.TcpTarget;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests rights with bus-auth {@code enforce}. Alice owns the room, and Bob is limited. */
final class RightsIT {
    private static final Polling POLL = Polling.everyMillis(20);

    private final Identity bob = Identity.generate(new SecureRandom());
    private final List<ClientException> breaks = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void rightsEndWhatRunsAndSurviveAMigrationAndASnapshot() throws Exception {
        try (TestNode node = start("first", "sqlite")) {
            done("join --profile DIR/alice "
                    + done("invite --name alice --admin --data-dir DIR/first").strip());
            node.addUser(bob, "bob", UserRole.MEMBER);
            asAlice("room create prod --history 1h", node);
            asAlice("room invite prod --name bob " + bob.endpoint(), node);
            assertThat(run("room allow prod " + alice().endpoint() + " read --profile DIR/alice")
                            .err())
                    .contains("is an owner of prod")
                    .doesNotContain("malformed");
            keepAGrantOfAllRights(node);
            limitAQueue(node);
            admitGuest(node);
            takeRightsFromRunningCalls(node);
            assertNodeFollowsRights(node);
        }
        try (TestNode node = start("second", "kv")) {
            done("migrate-to-kv --db DIR/first/unibus.db --cluster-key DIR/second/cluster.key --nats-url "
                    + node.bus());
            assertNodeFollowsRights(node);
            done("snapshot export DIR/snapshot --data-dir DIR/second --no-histories");
        }
        assertThat(Files.readAllLines(directory.resolve("snapshot")).get(0)).isEqualTo("{\"unibus_snapshot\":9}");
        done("snapshot import DIR/snapshot --data-dir DIR/third");
        try (TestNode node = start("third", "sqlite")) {
            assertThat(asAlice("room members prod --json", node))
                    .contains("\"may\":\"read\"", "\"may\":\"call:search\"");
        }
    }

    private void keepAGrantOfAllRights(TestNode node) {
        asAlice("room create work --history 1h", node);
        asAlice("room invite work " + bob.endpoint(), node);

        asAlice("room allow work " + bob.endpoint() + " all", node);
        asAlice("room allow work --members-may read", node);

        try (UnibusClient member = connect(node, bob, Optional.empty())) {
            BusRoom work = member.room("work");
            assertThat(work.rights().byDefault()).isEqualTo(MemberRights.READ);
            assertThat(work.publish("still allowed")).succeedsWithin(HangLimit.DURATION);
        }
        asAlice("room delete work --yes", node);
    }

    private void limitAQueue(TestNode node) {
        RoomId queue = new Rooms(node.client(alice()), alice())
                .create(Optional.empty(), RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 1 << 20)))
                .roomId();
        asAlice("room allow " + queue + " --members-may read --yes", node);
        try (UnibusClient owner = connect(node, alice(), Optional.empty());
                MessageHistory log = owner.room(queue).history(From.beginning())) {
            assertThat(log.iterator()).as("a batch that names the new link").hasNext();
        }
        refuseGrantsWithoutRead(queue, node);
        admitByARecordWithoutRead(queue, node);
        asAlice("room delete --yes " + queue, node);
    }

    private void refuseGrantsWithoutRead(RoomId queue, TestNode node) {
        asAlice("room invite " + queue + " --may read,call:a " + bob.endpoint(), node);
        for (String grant : List.of(
                "room create other --queue --members-may call:b",
                "room allow " + queue + " --members-may call:b",
                "room allow " + queue + " " + bob.endpoint() + " call:b",
                "room invite " + queue + " --may call:b "
                        + Identity.generate(new SecureRandom()).endpoint(),
                "invite " + queue + " --name caller --may call:b --no-wait")) {
            assertThat(run(grant + " --profile DIR/alice").err()).as(grant).contains("grant read,call:b", "web server");
        }
        assertThat(asAlice("room members " + queue, node))
                .contains("read,call:a")
                .doesNotContain("call:b");
        assertThat(asAlice("room members --json " + queue, node)).contains("\"may\":\"read,call:a\"");
        assertThat(asAlice("invite list", node)).doesNotContain("caller");
    }

    /** Admits a joiner by the inviter's record, which never has the word read, and so equals one of release 0.7.0. */
    private void admitByARecordWithoutRead(RoomId queue, TestNode node) {
        String string = asAlice("invite " + queue + " --name caller --may read,call:b --no-wait", node)
                .strip();
        try (UnibusClient admitting = connect(node, alice(), Optional.of(directory.resolve("alice.state")))) {
            done("join --profile DIR/caller " + string);
            assertThat(admitting
                            .room(queue)
                            .verify()
                            .orElseThrow()
                            .state()
                            .rights()
                            .orElseThrow()
                            .entries()
                            .values())
                    .contains(MemberRights.parse("call:b"));
        }
    }

    private void admitGuest(TestNode node) {
        String string = asAlice("invite prod --name guest --may call:search --for 1d --yes --no-wait", node)
                .strip();
        try (UnibusClient admitting = connect(node, alice(), Optional.of(directory.resolve("alice.state")))) {
            done("join --profile DIR/guest " + string);
            BusRoom prod = admitting.room("prod");
            // The guest can hear of the new link before the client that has signed it.
            POLL.await(
                    "the inviter to know the link",
                    () -> !prod.rights().entries().isEmpty());
            assertThat(prod.rights().entries().values()).map(String::valueOf).containsExactly("call:search");
        }
        assertThat(asAlice("invite list", node)).containsPattern("guest +guest .* 1/1");
        assertThat(run("send prod Hello --profile DIR/guest").err()).contains("lack the right send");
        assertThat(run("call prod deploy now --wait --profile DIR/guest").err()).contains("lack the right call:deploy");
        done("room create small --queue --history-bytes 1M --profile DIR/guest");
        assertThat(run("room create second --queue --history-bytes 1M --profile DIR/guest")
                        .err())
                .contains("All guests together", "user-limit");
        done("room delete small --yes --profile DIR/guest");
        done("join --profile DIR/former "
                + done("invite --name former --data-dir DIR/first").strip());
        done("room create left --queue --history-bytes 1M --profile DIR/former");
        done("user revoke former --force --data-dir DIR/first");
        assertThat(run("room create third --queue --history-bytes 1M --profile DIR/guest")
                        .err())
                .contains("revoked users");
    }

    private void takeRightsFromRunningCalls(TestNode node) throws Exception {
        try (UnibusClient owner = connect(node, alice(), Optional.empty());
                UnibusClient member = connect(node, bob, Optional.empty());
                ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TcpExposure exposure =
                        new TcpExposure(TcpTarget.parse("127.0.0.1:" + server.getLocalPort()), line -> {})) {
            BusRoom room = owner.room("prod");
            BusRoom bobs = member.room("prod");
            room.serve("tcp/db", exposure);
            CountDownLatch begun = new CountDownLatch(1);
            bobs.serve("slow", call -> {
                begun.countDown();
                Thread.sleep(Long.MAX_VALUE);
            });
            CompletableFuture<CallReply> slow = room.requestAsync(
                    CallRequest.to("slow").waitForWorker(true).timeout(HangLimit.DURATION.multipliedBy(4)));
            begun.await();
            try (OutgoingCall connection = bobs.call(
                            CallRequest.to("tcp/db").waitForWorker(true).halfClose());
                    Socket accepted = server.accept()) {
                asAlice("room allow prod bob send,serve:slow", node);
                accepted.setSoTimeout(HangLimit.MILLIS);
                assertThatThrownBy(connection::bytes).isInstanceOf(CallException.class);
                assertThatThrownBy(accepted.getInputStream()::read).isInstanceOf(SocketException.class);
            }
            assertThat(slow).isNotDone();

            asAlice("room allow prod bob read", node);
            assertThat(slow)
                    .failsWithin(HangLimit.DURATION)
                    .withThrowableThat()
                    .withCauseInstanceOf(CallException.class);
            POLL.await("the worker to be told", () -> !breaks.isEmpty());
            assertThat(breaks.get(0)).hasMessageContaining("lack the right serve:slow");
        }
    }

    /** Begins and ends with a Bob who only reads. */
    private void assertNodeFollowsRights(TestNode node) {
        try (UnibusClient member = connect(node, bob, Optional.empty())) {
            BusRoom room = member.room("prod");
            ChangedClient.assume(room, bob.endpoint(), MemberRights.ALL);
            assertThatThrownBy(() -> room.files().put(FileUpload.of("ballast", new byte[1])))
                    .hasMessageContaining("This needs the right send");
            CompletableFuture<Receipt> forbidden = room.publish("early");
            assertThat(POLL.holdsWithin(Duration.ofSeconds(2), forbidden::isDone))
                    .as("is stored")
                    .isFalse();

            asAlice("room allow prod bob send", node);
            assertThat(forbidden).succeedsWithin(HangLimit.DURATION);
            asAlice("room allow prod bob read", node);
            POLL.await(
                    "the loss of the right",
                    () -> !room.rights().of(bob.endpoint()).maySend());
            assertThatThrownBy(() -> room.publish("late")).hasMessageContaining("lack the right send");
        }
    }

    private TestNode start(String data, String store) {
        return TestNode.start(
                directory.resolve(data),
                Map.of(NodeOption.BUS_AUTH, "enforce", NodeOption.STORE, store, NodeOption.HISTORY_MAX_BYTES, "512M"));
    }

    private Identity alice() {
        return Profile.load(directory.resolve("alice")).identity();
    }

    private UnibusClient connect(TestNode node, Identity identity, Optional<Path> state) {
        UnibusClientBuilder builder = UnibusClient.builder(node.http())
                .identity(identity)
                .listener(new ClientListener() {
                    @Override
                    public void onRoomBroken(RoomId room, ClientException reason) {
                        breaks.add(reason);
                    }
                });
        return state.map(builder::state).orElseGet(builder::stateless).connect();
    }

    private String asAlice(String words, TestNode node) {
        return done(words + " --profile DIR/alice --state DIR/alice.state --url " + node.http());
    }

    private String done(String words) {
        CommandRun result = run(words);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    private CommandRun run(String words) {
        return CommandRun.of(words.replace("DIR/", directory + "/"));
    }
}
