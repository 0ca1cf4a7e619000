package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.storage.NodeStore;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainDigests;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.store.Store;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows the procedures of the manual for people who go: a revocation, a restore, a stolen seed and a lost one. In commands,
 * {@code @name} stands for an endpoint.
 */
@SuppressWarnings("NullAway.Init")
final class DepartingMembersIT {
    private static final Duration PROMISED = Duration.ofSeconds(5);
    private static final Map<NodeOption, String> ENFORCE = Map.of(NodeOption.BUS_AUTH, "enforce");

    @TempDir
    private Path directory;

    private final Map<String, Identity> users = new HashMap<>();
    private TestNode node;
    private Path data;

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "kv"})
    void revokedMemberOfThreeRoomsOpensNothingNewer(String store) throws Exception {
        start("data", Map.of(NodeOption.STORE, store)); // without bus-auth, so that anybody can tap the bus
        Identity bob = addUsers("alice", "bob");
        Connection tap = Nats.connect(node.bus());
        try (UnibusClient alice = UnibusClient.connect(node.http(), seed("alice"))) {
            List<BusRoom> rooms = List.of(alice.createRoom(), alice.createRoom(), alice.createRoom());
            Map<RoomId, RoomSecret> keys = new HashMap<>();
            for (BusRoom room : rooms) {
                room.invite(bob.endpoint());
                RoomSecret key = roomsOf(bob).secret(room.id(), Epoch.FIRST);
                keys.put(room.id(), key);
                assertThat(open(room.id(), key, tapped(tap, room, "before"))).containsExactly("before");
            }

            onHost("user revoke bob");
            long revokedAt = System.nanoTime();
            WatchedPeer.await(
                    () -> alice.listMyRooms().stream()
                            .allMatch(room -> room.epoch().number() == 2),
                    "no rekeys");

            Duration took = Duration.ofNanos(System.nanoTime() - revokedAt);
            FullTier.requireWithin("the rekey of three rooms after a revocation", took, PROMISED);
            for (BusRoom room : rooms) {
                assertThat(room.verify().orElseThrow().state().members()).containsOnlyKeys(alice.endpoint());
                RoomSecret key = Objects.requireNonNull(keys.get(room.id()));
                assertThat(open(room.id(), key, tapped(tap, room, "after"))).isEmpty();
            }
        } finally {
            tap.close();
        }
    }

    @Test
    void memberWhoseRemovalARestoreHasLostReadsNothing() throws Exception {
        start("data", Map.of());
        Identity mallory = addUsers("alice", "bob", "mallory");
        as("alice", "room create --history 1h team");
        as("alice", "room invite team @bob");
        as("alice", "room invite team @mallory");
        Path backup = directory.resolve("backup.unibus");
        onHost("snapshot export " + backup);
        as("alice", "room remove team @mallory");
        as("bob", "room verify team");

        node.close();
        data = directory.resolve("restored");
        onHost("snapshot import " + backup);
        start("restored", Map.of());
        RoomId room = roomsOf(mallory).find("team");
        RoomSecret key = roomsOf(mallory).secret(room, Epoch.FIRST);

        assertThat(as("bob", "room accept-rollback --yes team").out()).contains("you send nothing", nkey("mallory"));
        CommandRun early = run("bob", "send team too early");
        assertThat(early.exitCode()).isEqualTo(1);
        assertThat(early.err()).contains(nkey("mallory"), "--keep-members");

        assertThat(as("alice", "room accept-rollback --yes team").out())
                .contains("removed " + nkey("mallory") + " again");
        as("alice", "send team one");
        as("bob", "send team two");

        assertThat(read("bob")).containsExactly("one", "two");
        assertThat(run("mallory", "listen --until-end team").exitCode()).isEqualTo(1);
        assertThat(node.client(identity("bob")).history(room, 0, 10).frames())
                .hasSize(2)
                .allSatisfy(frame -> assertThat(open(room, key, frame.bytes())).isEmpty());
        try (Store store = NodeStore.open(data, PROMISED)) {
            assertThat(store.findKey(room, new Epoch(2), mallory.endpoint())).isEmpty();
        }
    }

    @Test
    void acceptedRollbackRestoresTheFlowsOfAQueueAndNamesItsLostUpgrade() {
        start("data", Map.of());
        Identity alice = addUsers("alice");
        PlainQueues.create(
                node.client(alice), alice, "jobs", new HistoryPolicy(Duration.ofHours(1), 1 << 20), Map.of());
        Path backup = directory.resolve("backup.unibus");
        onHost("snapshot export " + backup);
        as("alice", "room upgrade jobs");
        as("alice", "room allow jobs --members-may read,call,manage");
        as("alice", "room create later");

        node.close();
        data = directory.resolve("restored");
        onHost("snapshot import " + backup);
        start("restored", Map.of());

        CommandRun accepted = as("alice", "room accept-rollback --yes --all");
        assertThat(accepted.out()).containsOnlyOnce("has a new key");
        assertThat(accepted.err()).contains("unibus room upgrade jobs");
        assertThat(as("alice", "room accept-rollback --all").err()).contains("nothing to accept");
        as("alice", "value put jobs count 1");
        assertThat(as("alice", "room upgrade jobs").out()).contains("now has");
    }

    @Test
    void stolenSeedOfAnOwnerIsShutOutByTheSecondOwner() {
        start("data", ENFORCE);
        addUsers("alice", "bob", "accomplice");
        as("alice", "room create --history 1h team");
        as("alice", "room invite --owner team @bob");
        as("bob", "room invite team @accomplice"); // by the thief

        onHost("user revoke bob");
        assertThat(as("alice", "room members team").out()).containsOnlyOnce("owner,revoked");
        assertThat(as("alice", "room rekey team").err()).contains(nkey("bob"), "keeps getting its keys");
        as("alice", "room remove team @bob");
        assertThat(as("alice", "room verify team").out())
                .contains(nkey("accomplice"))
                .doesNotContain("revoked");
        as("alice", "room remove team @accomplice");
        replaceIdentity("bob");
        as("alice", "room invite --owner team @new");
        as("alice", "send team secret");

        assertThat(read("new")).containsExactly("secret");
        assertThat(run("bob", "listen --until-end team").exitCode()).isNotZero();
        assertThat(run("accomplice", "listen --until-end team").exitCode()).isNotZero();
    }

    @Test
    void lostSeedOfAMemberIsReplaced() {
        start("data", ENFORCE);
        addUsers("alice", "bob", "carol");
        as("alice", "room create --history 1h team");
        as("alice", "room invite team @bob");
        as("alice", "room invite team @carol");
        as("alice", "send team past");

        onHost("user revoke bob");
        assertThat(as("carol", "room verify team").out()).containsOnlyOnce("member,revoked");
        assertThat(as("carol", "room members --json team").out()).containsOnlyOnce("revoked");
        assertThat(as("alice", "listen --manual-rekeys --timeout 1s team").err())
                .contains(nkey("bob") + ", a member of room", "waits for a rekey");
        assertThat(as("alice", "room rekey team").err()).contains("removed " + nkey("bob") + ", who is revoked");
        replaceIdentity("bob");
        as("alice", "room invite team @new");
        as("alice", "send team present");

        assertThat(read("new")).containsExactly("present");
    }

    @ParameterizedTest
    @ValueSource(strings = {"team", "--unencrypted team"})
    void memberBecomesAnOwnerAfterItsRemoval(String creation) {
        start("data", Map.of());
        addUsers("alice", "bob");
        as("alice", "room create " + creation);
        as("alice", "room invite team @bob");

        assertThat(run("alice", "room invite --owner team @bob").err()).contains("unibus room promote");
        assertThat(run("alice", "room invite team @bob").err())
                .contains("already")
                .doesNotContain("remove");
        as("alice", "room remove team @bob");
        assertThat(as("alice", "room invite --owner team @bob").out()).contains("owner");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "kv"})
    void leaverIsShownInEachRoomUntilOneCommandShutsItOut(String store) throws Exception {
        start("data", Map.of(NodeOption.STORE, store, NodeOption.BUS_AUTH, "enforce"));
        addUsers("alice", "bob");
        List.of("team.a", "team.left", "--unencrypted team.plain", "shared", "private")
                .forEach(room -> as("alice", "room create " + room));
        as("bob", "room create orphan");
        assertThat(as("alice", "room invite team.* @bob").err()).contains("3 changed");
        as("alice", "room invite --owner shared @bob");
        as("bob", "room remove team.left @bob");

        CommandRun revoked = as("alice", "user revoke bob");

        assertThat(revoked.out()).containsPattern("shared +owner +1 +alice");
        assertThat(revoked.err()).contains("room remove --all " + nkey("bob"), "1 room is left without an owner");
        assertThat(as("alice", "room list --all").out())
                .containsPattern("team.a .* due .* rekey")
                .containsPattern("team.left .* due .* rekey")
                .containsPattern("shared .* due .* removal")
                .containsPattern("orphan .* owner")
                .containsPattern("private .* no .* nothing");
        WatchedPeer.await(() -> onHost("status").out().contains("need a rekey: 3."), "no rekeys are due");
        assertThat(onHost("status").out()).contains("without an active owner: 1.");
        assertThat(as("alice", "request GET /metrics").out()).contains("unibus_rooms_needing{need=\"rekey\"} 3");
        CommandRun rekeys = run("alice", "room rekey --all --due --dry-run");
        assertThat(rekeys.exitCode()).isOne();
        assertThat(rekeys.err()).contains("2 planned, 2 unchanged, 1 failed");

        assertThat(as("alice", "room remove @bob --all").err()).contains("4 changed, 1 unchanged");
        assertThat(as("alice", "room remove --all @bob").err()).contains("5 unchanged");
        assertThat(node.client(identity("alice")).rooms())
                .filteredOn(room -> room.epoch().number() == 2)
                .map(room -> room.subject().value())
                .containsExactlyInAnyOrder("team.a", "team.left", "shared");
        WatchedPeer.await(() -> !onHost("status").out().contains("need a rekey"), "rekeys are still due");
    }

    @Test
    void newKeyGetsTheRoomsAndRolesOfTheOldOneButNoRoomOfAStranger() {
        start("data", ENFORCE);
        Identity fresh = addUsers("alice", "bob", "mallory", "fresh");
        List.of("member", "owner", "private").forEach(room -> as("alice", "room create " + room));
        as("alice", "room invite member @bob");
        as("alice", "room invite --owner owner @bob");
        as("mallory", "room create trap");
        as("mallory", "room invite --owner trap @alice");
        as("mallory", "room invite trap @bob");

        assertThat(as("alice", "room invite --all @fresh --like @bob").err()).contains("2 changed, 2 skipped");

        assertThat(node.client(fresh).roomsOf(fresh.endpoint()))
                .map(room -> room.subject() + " " + room.role())
                .containsExactlyInAnyOrder("member member", "owner owner");
        assertThat(run("alice", "room invite t* @fresh").exitCode()).isOne();
        assertThat(as("alice", "room invite t* @fresh --from @mallory").err()).contains("1 changed");
        assertThat(run("alice", "room invite typo* @fresh").err()).contains("you own no room that typo* matches");
    }

    @Test
    void roomThatTheNodeNoLongerShowsIsReported() {
        start("data", ENFORCE);
        addUsers("alice", "bob");
        as("alice", "room create taken");
        as("alice", "room invite --owner taken @bob");
        as("bob", "room remove taken @alice");

        assertThat(run("alice", "room remove --all @bob").exitCode()).isOne();
        assertThat(as("alice", "room remove --all --ignore-missing @bob").out()).containsPattern("missing +taken");
    }

    @Test
    void invitationOfARevokedMachineAdmitsNobodyElse() {
        start("data", ENFORCE);
        addUsers("alice");
        as("alice", "room create team");
        String string = as("alice", "invite team --name runner --uses 9 --no-wait")
                .out()
                .strip();
        join("stolen", string);
        join("honest", string);
        as("alice", "room list");
        join("waiting", string);

        assertThat(onHost("user revoke runner").err()).contains("runner-2, runner-3");

        assertThat(as("alice", "room list").err()).doesNotContain("admitted");
        assertThat(join("thief", string).err()).contains("a user who joined by it was revoked");
        assertThat(join("waiting", string).err()).contains("a user who joined by it was revoked");
        assertThat(succeeded(join("honest", string)).out()).contains("member of team");
    }

    @Test
    void subjectOfARoomWithoutAnOwnerPassesToItsSuccessor() {
        start("data", ENFORCE);
        addUsers("alice", "bob", "carol");
        succeeded(join("bot", as("alice", "invite --name bot").out().strip()));
        createTeamWithBotAndCarol("bob");
        as("carol", "room verify team");
        onHost("user revoke bob");
        as("alice", "room delete team --yes");

        createTeamWithBotAndCarol("alice");

        succeeded(run("room verify team --profile " + directory.resolve("bot")));
        assertThat(run("carol", "room verify team").err()).contains("--use-subject");
        as("carol", "room verify --use-subject " + roomsOf(identity("alice")).find("team"));
        as("carol", "room verify team");
    }

    private void createTeamWithBotAndCarol(String owner) {
        as(owner, "room create team");
        String string = as(owner, "invite team --name bot --no-wait").out().strip();
        join("bot", string);
        as(owner, "room invite team @carol"); // also admits the bot
        succeeded(join("bot", string));
    }

    private CommandRun join(String profile, String string) {
        return run("join --wait 1s --profile " + directory.resolve(profile) + " " + string);
    }

    private void start(String name, Map<NodeOption, String> options) {
        data = directory.resolve(name);
        node = TestNode.start(data, options);
    }

    /** Adds users, of whom Alice is an admin, and returns the last one. */
    private Identity addUsers(String... names) {
        for (String name : names) {
            users.put(name, Identity.create(seed(name)));
            onHost("user add @" + name + " --handle " + name + (name.equals("alice") ? " --admin" : ""));
        }
        return identity(names[names.length - 1]);
    }

    /** Gives the handle of a revoked user to the identity {@code new}. */
    private void replaceIdentity(String handle) {
        users.put("new", Identity.create(seed("new")));
        onHost("user rename " + handle + " " + handle + ".old");
        onHost("user add @new --handle " + handle);
    }

    private Path seed(String name) {
        return directory.resolve(name + ".seed");
    }

    private Identity identity(String name) {
        return Objects.requireNonNull(users.get(name));
    }

    private String nkey(String name) {
        return identity(name).endpoint().nkey();
    }

    private CommandRun run(String words) {
        return CommandRun.of(Pattern.compile(" @(\\w+)").matcher(words).replaceAll(name -> " " + nkey(name.group(1))));
    }

    private CommandRun run(String name, String words) {
        return run(words + " --identity " + seed(name) + " --url " + node.http());
    }

    private CommandRun as(String name, String words) {
        return succeeded(run(name, words));
    }

    private CommandRun onHost(String words) {
        return succeeded(run(words + " --data-dir " + data));
    }

    private static CommandRun succeeded(CommandRun run) {
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    /** Returns the texts of the history of the room {@code team}, as a user reads them. */
    private List<String> read(String name) {
        List<String> texts = new ArrayList<>();
        try (UnibusClient client = UnibusClient.connect(node.http(), seed(name));
                MessageHistory history = client.room("team").history(From.beginning())) {
            history.forEach(message -> texts.add(message.text()));
        }
        return texts;
    }

    private Rooms roomsOf(Identity member) {
        return new Rooms(node.client(member), member);
    }

    /** Publishes a text, and returns its frame as the bus carries it. */
    private static byte[] tapped(Connection tap, BusRoom room, String text) throws Exception {
        Subscription frames = tap.subscribe(room.subject().value());
        tap.flush(PROMISED);
        room.publish(text).get(HangLimit.SECONDS, TimeUnit.SECONDS);
        byte[] frame = frames.nextMessage(HangLimit.DURATION).getData();
        frames.unsubscribe();
        return frame;
    }

    /** Returns the texts of a frame as somebody reads them who has a room key and all links; none if it is another key. */
    private List<String> open(RoomId room, RoomSecret key, byte[] frame) throws FrameRefusedException {
        Epoch epoch = SealedFrame.parse(frame).header().epoch();
        RoomLink start = node.client(identity("alice")).links(room, 1).links().stream()
                .map(RoomLink::parse)
                .filter(link -> link.content().epoch().equals(epoch))
                .findFirst()
                .orElseThrow();
        return ChainDigests.roomKeyCommitment(room, epoch, key.bytes())
                        .equals(start.content().keyCommitment())
                ? EvilScene.open(EpochFrameKey.derive(start, key.bytes()), frame)
                : List.of();
    }
}
