package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.AuthenticationException;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.node.TestNode;
import io.unibus.node.bus.login.BusPermissions;
import io.unibus.node.bus.login.SubjectAllowlist;
import io.unibus.node.config.NodeOption;
import io.unibus.node.control.GrantedRoom;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a complete node with bus-auth {@code enforce}, using plain NATS clients. */
final class EnforcedBusIT {
    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration WHILE = Duration.ofMillis(200);
    private static final RoomPolicy OPEN = new RoomPolicy(false);
    private static final HistoryPolicy HISTORY = new HistoryPolicy(Duration.ofHours(1), 1L << 20);

    private final Identity admin = Identity.generate(new SecureRandom());
    private final Identity alice = Identity.generate(new SecureRandom());
    private final Identity bob = Identity.generate(new SecureRandom());
    private final Identity carol = Identity.generate(new SecureRandom());
    private final Identity stranger = Identity.generate(new SecureRandom());

    @TempDir
    private Path dataDir;

    private TestNode node;

    @BeforeEach
    void start() {
        node = TestNode.start(dataDir, Map.of(NodeOption.BUS_AUTH, "enforce"));
        node.addUser(admin, "admin", UserRole.ADMIN);
        node.addUser(alice, "alice", UserRole.MEMBER);
        node.addUser(bob, "bob", UserRole.MEMBER);
        node.addUser(carol, "carol", UserRole.MEMBER);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Rooms rooms(Identity identity) {
        return new Rooms(node.client(identity), identity);
    }

    private Room room(Identity owner, String subject) {
        return rooms(owner).create(Optional.of(new Subject(subject)), OPEN);
    }

    private static void await(String what, BooleanSupplier condition) {
        Polling.everyMillis(2).await(what, condition::getAsBoolean);
    }

    @Test
    void onlyProvenActiveUsersAreLetIn() throws Exception {
        Identity mallory = Identity.generate(new SecureRandom());
        node.addUser(mallory, "mallory", UserRole.MEMBER);
        node.revoke(mallory);
        String bus = node.bus();
        assertThat(BusClient.isLetIn(bus, Optional.of(BusClient.login(alice, nonce -> nonce))))
                .isTrue();
        assertThat(BusClient.isLetIn(bus, Optional.empty()))
                .as("without an NKey")
                .isFalse();
        assertThat(BusClient.isLetIn(bus, Optional.of(BusClient.login(stranger, nonce -> nonce))))
                .as("unknown")
                .isFalse();
        assertThat(BusClient.isLetIn(bus, Optional.of(BusClient.login(mallory, nonce -> nonce))))
                .as("revoked")
                .isFalse();
        assertThat(BusClient.isLetIn(
                        bus,
                        Optional.of(BusClient.login(alice, nonce -> "another nonce".getBytes(StandardCharsets.UTF_8)))))
                .as("another connection's signature")
                .isFalse();
    }

    /**
     * Compares the real permissions of clients with a golden file, and with {@code SubjectAllowlist}, by which bus-auth
     * {@code soft} counts.
     */
    @Test
    void permissionsAreThoseOfTheRooms() throws Exception {
        Room a = room(alice, "team.a");
        Room b = room(bob, "team.b");
        Room kept = rooms(alice).create(Optional.of(new Subject("team.kept")), OPEN.withHistory(HISTORY));
        Identity dave = Identity.generate(new SecureRandom());
        node.addUser(dave, "dave", UserRole.MEMBER);
        rooms(alice).invite(a.roomId(), dave.endpoint(), MemberRole.MEMBER);
        List<String> table = new ArrayList<>();
        for (Map.Entry<String, Identity> who : Map.of(
                        "owner of a",
                        alice,
                        "member of a",
                        dave,
                        "owner of b",
                        bob,
                        "member of nothing",
                        carol,
                        "admin",
                        admin)
                .entrySet()) {
            SubjectAllowlist subscribable = subscribable(who.getValue());
            try (RawBusClient client = RawBusClient.connect(node.bus(), who.getValue())) {
                for (Map.Entry<String, String> subject :
                        subjects(who.getValue(), a, b, kept).entrySet()) {
                    String subscribes = allows(client.say("SUB " + subject.getValue() + " 1"));
                    assertThat(subscribable.covers(subject.getValue().split(" ", 2)[0]))
                            .as("%s, %s", who.getKey(), subject.getKey())
                            .isEqualTo(subscribes.equals("may "));
                    table.add(String.format(
                            "%-18s %-20s %-14s %s",
                            who.getKey(),
                            subject.getKey(),
                            subscribes + "subscribe",
                            allows(client.say("PUB "
                                            + subject.getValue()
                                                    .split(" ", 2)[0]
                                                    .replace('*', 'x')
                                                    .replace('>', 'x')
                                            + " 0\r\n"))
                                    + "publish"));
                    client.say("UNSUB 1");
                }
            }
        }
        table.sort(null);
        assertThat(String.join("\n", table) + "\n")
                .isEqualTo(new String(
                        EnforcedBusIT.class
                                .getResourceAsStream("bus-permissions.txt")
                                .readAllBytes(),
                        StandardCharsets.UTF_8));
    }

    private SubjectAllowlist subscribable(Identity identity) {
        List<GrantedRoom> granted = node.client(identity).roomsOf(identity.endpoint()).stream()
                .map(listed -> GrantedRoom.of(listed, MemberRights.ALL))
                .toList();
        return BusPermissions.subscribable(identity.endpoint(), granted);
    }

    private Map<String, String> subjects(Identity who, Room a, Room b, Room kept) {
        return Map.ofEntries(
                Map.entry("team.a", "team.a"),
                Map.entry("team.a in a queue", "team.a workers"),
                Map.entry("team.b in a queue", "team.b workers"),
                Map.entry("team.b", "team.b"),
                Map.entry("team.*", "team.*"),
                Map.entry("*", "*"),
                Map.entry(">", ">"),
                Map.entry("own inbox", "_INBOX." + who.endpoint().nkey() + ".x"),
                Map.entry("inbox of the admin", "_INBOX." + admin.endpoint().nkey() + ".y"),
                Map.entry("_INBOX.>", "_INBOX.>"),
                Map.entry("subject of kept", "team.kept"),
                Map.entry("_W of kept", "_W." + kept.roomId()),
                Map.entry("_L of kept", "_L." + kept.roomId()),
                Map.entry("_W of a", "_W." + a.roomId()),
                Map.entry("_L of a", "_L." + a.roomId()),
                Map.entry("_W.>", "_W.>"),
                Map.entry("_L.>", "_L.>"),
                Map.entry("requests in a", "_R." + a.roomId() + ".q"),
                Map.entry("all requests in a", "_R." + a.roomId() + ".>"),
                Map.entry("requests in b", "_R." + b.roomId() + ".q"),
                Map.entry("requests in kept", "_R." + kept.roomId() + ".q"),
                Map.entry("_R.>", "_R.>"),
                Map.entry("own hints", "_N." + who.endpoint().nkey()),
                Map.entry("hints of the admin", "_N." + admin.endpoint().nkey()),
                Map.entry("_N.>", "_N.>"),
                Map.entry("$JS.API.>", "$JS.API.>"),
                Map.entry("$KV.>", "$KV.>"),
                Map.entry("$SYS.>", "$SYS.>"));
    }

    private static String allows(List<String> answers) {
        assertThat(answers).hasSizeLessThan(2).allMatch(answer -> answer.contains("Permissions Violation"));
        return answers.isEmpty() ? "may " : "not ";
    }

    @Test
    void membersSendRequestsAndNobodyPublishesThroughAResponder() throws Exception {
        Room a = room(alice, "team.a");
        rooms(alice).invite(a.roomId(), carol.endpoint(), MemberRole.MEMBER);
        room(bob, "team.b");
        try (BusClient asking = BusClient.connect(node.bus(), alice);
                BusClient answering = BusClient.connect(node.bus(), carol);
                BusClient listening = BusClient.connect(node.bus(), bob)) {
            Subscription heardInB = listening.subscribe("team.b");
            answering
                    .connection()
                    .createDispatcher(
                            request -> answering.publish(request.getReplyTo(), "answer to " + BusClient.text(request)))
                    .subscribe("team.a");
            answering.flush();
            Message answer = asking.connection()
                    .request("team.a", "question".getBytes(StandardCharsets.UTF_8), HangLimit.DURATION);
            assertThat(BusClient.text(answer)).isEqualTo("answer to question");
            asking.connection().publish("team.a", "team.b", "to another room".getBytes(StandardCharsets.UTF_8));
            asking.flush();
            assertThat(BusClient.next(heardInB, WHILE))
                    .as("heard in another room")
                    .isEmpty();
        }
    }

    @Test
    void revokedUserIsCutOffAndRefused() throws Exception {
        room(alice, "team.a");
        try (BusClient client = BusClient.connect(node.bus(), alice)) {
            node.client(admin).revokeUser(alice.endpoint());
            long answered = System.nanoTime();
            await("the end of the connection", client::isClosed);
            FullTier.requireWithin("the revocation", Duration.ofNanos(System.nanoTime() - answered), SOON);
        }
        assertThatThrownBy(() -> BusClient.connect(node.bus(), alice)).isInstanceOf(AuthenticationException.class);
    }

    @Test
    void revocationByACommandOnTheHostClosesConnections() throws Exception {
        try (BusClient client = BusClient.connect(node.bus(), alice)) {
            node.revoke(alice);
            long answered = System.nanoTime();
            await("the end of the connection", client::isClosed);
            FullTier.requireWithin("the revocation", Duration.ofNanos(System.nanoTime() - answered), SOON);
        }
    }

    @Test
    void removedMemberLosesTheRoomAndKeepsTheOthers() throws Exception {
        Room a = room(alice, "team.a");
        Room b = room(bob, "team.b");
        rooms(alice).invite(a.roomId(), carol.endpoint(), MemberRole.MEMBER);
        rooms(bob).invite(b.roomId(), carol.endpoint(), MemberRole.MEMBER);
        try (BusClient member = BusClient.connectWithReconnect(node.bus(), carol);
                BusClient owner = BusClient.connect(node.bus(), alice);
                BusClient other = BusClient.connect(node.bus(), bob)) {
            Subscription heardInA = member.subscribe("team.a");
            Subscription heardInB = member.subscribe("team.b");
            owner.publish("team.a", "before");
            assertThat(BusClient.next(heardInA, HangLimit.DURATION)).contains("before");
            rooms(alice).remove(a.roomId(), carol.endpoint());
            await(
                    "the member's return",
                    () -> member.connection().getStatistics().getReconnects() > 0);
            Optional<String> heard = Optional.empty();
            while (heard.isEmpty()) { // until its subscriptions are back too
                other.publish("team.b", "still");
                heard = BusClient.next(heardInB, WHILE);
            }
            owner.publish("team.a", "after");
            owner.flush();
            assertThat(BusClient.next(heardInA, WHILE))
                    .as("heard in a room that it was removed from")
                    .isEmpty();
        }
    }

    @Test
    void grantsReachALiveConnectionAndCloseNone() throws Exception {
        try (BusClient member = BusClient.connect(node.bus(), carol);
                BusClient owner = BusClient.connect(node.bus(), alice)) {
            for (String subject : List.of("team.a", "team.b", "team.c")) {
                Room room = room(alice, subject);
                member.subscribe(subject).unsubscribe(); // is refused
                rooms(alice).invite(room.roomId(), carol.endpoint(), MemberRole.MEMBER);
                long answered = System.nanoTime();
                boolean heard = false;
                while (!heard) {
                    Subscription subscription = member.subscribe(subject);
                    owner.publish(subject, "welcome");
                    heard = BusClient.next(subscription, Duration.ofMillis(50)).isPresent();
                    subscription.unsubscribe();
                    assertThat(Duration.ofNanos(System.nanoTime() - answered)).isLessThan(HangLimit.DURATION);
                }
                FullTier.requireWithin(
                        "the grant", Duration.ofNanos(System.nanoTime() - answered), Duration.ofSeconds(2));
                member.publish(subject, "thanks");
            }
            assertThat(owner.isConnected()).isTrue();
            assertThat(member.isConnected()).isTrue();
        }
    }
}
