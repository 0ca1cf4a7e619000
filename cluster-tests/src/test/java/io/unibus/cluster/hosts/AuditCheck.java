package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.Randoms;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Handle;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks that each of three nodes logs the requests that it was sent, and every change of the cluster. */
final class AuditCheck {
    private static final int ROOMS = 10;

    private final Cluster cluster;
    private final Random random;
    private final Identity admin;
    private final Identity owner;

    AuditCheck(Cluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.admin = Identity.generate(Randoms.secure(random));
        this.owner = Identity.generate(Randoms.secure(random));
    }

    private Identity newIdentity() {
        return Identity.generate(Randoms.secure(random));
    }

    private ControlPlaneClient api(int node, Identity identity) {
        return cluster.node(node).patientClient(identity);
    }

    /** Counts all lines of the logs, so nothing may have changed in the cluster before. */
    void requireEachChangeOnce() throws IOException {
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        add(1, owner);
        cluster.awaitKnown(owner);
        for (int i = 0; i < ROOMS; i++) {
            useARoom(1 + i % 3);
        }
        assertThatThrownBy(() -> api(2, owner).revokeUser(admin.endpoint())).isInstanceOf(ProblemException.class);

        awaitSameChanges();
        List<JsonObject> changed = lines(1, "changed");
        List<JsonObject> asked = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            asked.addAll(lines(node, "asked"));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file(node))))
                    .isEqualTo("rw-------");
        }
        assertThat(revisions(changed, "rooms")).isSorted();
        assertThat(revisions(changed, "users")).isSorted().doesNotHaveDuplicates();
        assertThat(answers(asked, "admin-only")).containsExactly("user-revoked " + admin.endpoint());
        List<JsonObject> done = done();
        // the first two users, and of each room: its creation, a user, an invitation, a removal by rekey, a rekey, a
        // revocation
        assertThat(done).hasSize(2 + 6 * ROOMS);
        assertThat(done)
                .allSatisfy(line -> assertThat(changed.stream().filter(change -> isOf(change, line)))
                        .as("changes of " + words(line))
                        .hasSize(1));
        long more = ROOMS // the owner of a new room
                + ROOMS; // who leaves with a rekey
        assertThat(changed).hasSize((int) (done.size() + more));
        System.out.printf(
                "AuditCheck: %d changes asked for and done, %d lines of changes on each of three nodes%n",
                done.size(), changed.size());
    }

    private void useARoom(int node) {
        Identity guest = newIdentity();
        add(node, guest);
        Rooms rooms = new Rooms(api(node, owner), owner);
        Room room = rooms.create(Optional.empty(), RoomPolicy.DEFAULT);
        rooms.invite(room.roomId(), guest.endpoint(), MemberRole.MEMBER);
        rooms.rekey(room.roomId());
        rooms.remove(room.roomId(), guest.endpoint());
        api(1 + node % 3, admin).revokeUser(guest.endpoint());
    }

    private void add(int node, Identity user) {
        Handle handle = new Handle("user-" + user.endpoint().nkey().substring(40));
        api(node, admin).addUser(new AddUserRequest(user.endpoint(), handle, UserRole.MEMBER));
    }

    /** Restarts the second node, which must not have been restarted before. */
    void requireChangesMissedWhileDown() {
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        Identity guest = newIdentity();
        add(1, guest);
        awaitSameChanges();
        cluster.node(2).stop();
        api(1, admin).revokeUser(guest.endpoint());
        cluster.node(2).restart();
        cluster.awaitReady();
        Await.until(
                "the revocation in the log of the node that was down",
                HangLimit.DURATION,
                () -> lines(2, "changed").stream()
                        .anyMatch(line -> words(line).equals("user-revoked " + guest.endpoint())));
        assertThat(lines(2, "started")).hasSize(2);
    }

    /** Waits until each change that was asked for and done is in the log of each node, in the same order. */
    private void awaitSameChanges() {
        Await.until("the same changes on all nodes", HangLimit.DURATION, () -> {
            List<JsonObject> changed = lines(1, "changed");
            return done().stream().allMatch(asked -> changed.stream().anyMatch(change -> isOf(change, asked)))
                    && Stream.of("rooms", "users").allMatch(source -> {
                        List<String> first = changes(1, source);
                        return first.equals(changes(2, source)) && first.equals(changes(3, source));
                    });
        });
    }

    /** Returns the changes that any node was asked for and has made. */
    private List<JsonObject> done() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(node -> lines(node, "asked"))
                .flatMap(List::stream)
                .filter(line -> line.requiredString("answer").equals("done"))
                .toList();
    }

    private List<String> changes(int node, String source) {
        return lines(node, "changed").stream()
                .filter(line -> line.requiredString("source").equals(source))
                .map(line -> line.requiredLong("revision") + " " + words(line))
                .toList();
    }

    private static List<Long> revisions(List<JsonObject> changed, String source) {
        return changed.stream()
                .filter(line -> line.requiredString("source").equals(source))
                .map(line -> line.requiredLong("revision"))
                .toList();
    }

    private static List<String> answers(List<JsonObject> asked, String answer) {
        return asked.stream()
                .filter(line -> line.requiredString("answer").equals(answer))
                .map(AuditCheck::words)
                .toList();
    }

    /**
     * Returns whether a change is the one that was asked for. Requests about users have no revision in the log, since
     * it is not known when they are answered.
     */
    private static boolean isOf(JsonObject change, JsonObject asked) {
        return words(change).equals(words(asked))
                && asked.number("revision")
                        .map(number -> number == change.requiredLong("revision"))
                        .orElse(true);
    }

    /** Returns the change that a line is about, with its room, endpoint and epoch. */
    private static String words(JsonObject line) {
        String what = line.requiredString("what");
        String place = line.string("room").map(room -> " " + room).orElse("");
        String who = line.string("endpoint").map(endpoint -> " " + endpoint).orElse("");
        String epoch = what.equals("room-rekeyed") ? " " + line.requiredLong("epoch") : "";
        return what + place + who + epoch;
    }

    private List<JsonObject> lines(int node, String kind) {
        try {
            return Files.readAllLines(file(node), StandardCharsets.UTF_8).stream()
                    .map(line -> JsonObject.parse(line.getBytes(StandardCharsets.UTF_8)))
                    .filter(line -> line.requiredString("kind").equals(kind))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path file(int node) {
        return cluster.node(node).dataDirectory().resolve("audit.log");
    }
}
