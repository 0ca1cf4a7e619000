package io.unibus.store.jetstream;

import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.admin;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.member;
import static io.unibus.store.StoreFixtures.rekey;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.UserStatus;
import io.unibus.store.AccessRecorder;
import io.unibus.store.ChangePosition;
import io.unibus.store.ChangeRecorder;
import io.unibus.store.ChangeSource;
import io.unibus.store.RoomState;
import io.unibus.store.StoreChange;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.kv.Closers;
import io.unibus.store.kv.Servers;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.UserRecord;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which writes the listeners of one store receive from a store on another server, while nobody reads from theirs.
 */
final class ListenersOfAClusterIT {
    private static final Endpoint ALICE = endpoint(1);
    private static final Endpoint BOB = endpoint(2);
    private static final RoomId ROOM = new RoomId("room-1");

    @TempDir
    Path directory;

    @RegisterExtension
    final Closers closers = new Closers();

    private final AccessRecorder recorder = new AccessRecorder();

    @Test
    void writesThroughAnotherStoreAreHeardAlsoAfterAGap() throws Exception {
        Servers servers = closers.add(Servers.cluster(directory, 3));
        servers.createBuckets(3);
        Connection connection = servers.connect(0);
        JetStreamStore listening = open(connection, "n0");
        JetStreamStore writing = open(servers.connect(1), "n1");
        done(writing.addUser(admin(ALICE)));
        assertThat(listening.hasAdmin()).isTrue();
        listening.addListener(recorder);

        RoomState state = done(writing.createRoom(encryptedRoom(ROOM, ALICE)));
        awaitReported("creation", ALICE);
        state = writing.commit(invitation(state, BOB, MemberRole.MEMBER, NOW)).orElseThrow();
        awaitReported("invitation", BOB);
        assertThat(listening.roomsOf(BOB)).hasSize(1);

        servers.stop(0); // the messages of what is written now are lost to the store that listens
        assertThat(writing.commit(done(state.remove(BOB, NOW)))).isPresent();
        done(writing.addUser(member(BOB)));
        recorder.forget();
        servers.start(0);
        Servers.await("connection", () -> connection.getStatus() == Connection.Status.CONNECTED);
        awaitReported("writes in a gap, after the connection was back", BOB);
        assertThat(listening.roomsOf(BOB)).isEmpty();

        Servers.management(connection).delete(Bucket.USERS.bucketName());
        Servers.createBucket(connection, Bucket.USERS, 3);
        Servers.await("a refusal of a bucket that was created anew", () -> isRefused(listening));
    }

    @Test
    void changesAreToldWhoeverMadeThemAlsoAfterAGap() throws Exception {
        Servers servers = closers.add(Servers.cluster(directory, 3));
        servers.createBuckets(3);
        Connection connection = servers.connect(0);
        Connection elsewhere = servers.connect(1);
        JetStreamStore listening = open(connection, "n0");
        JetStreamStore writing = open(elsewhere, "n1");
        ChangeRecorder changes = new ChangeRecorder();
        listening.addChangeListener(changes, ChangePosition.NONE);
        changes.awaitStart(ChangeSource.ROOMS);
        changes.awaitStart(ChangeSource.USERS);

        done(writing.addUser(admin(ALICE)));
        RoomState state = done(writing.createRoom(encryptedRoom(ROOM, ALICE)));
        changes.awaitRooms("room-created room-1 1", "member-added room-1 1 owner");
        assertThat(changes.changes())
                .filteredOn(change -> change.room().isPresent())
                .extracting(StoreChange::revision)
                .containsOnly(state.revision());
        state = writing.commit(invitation(state, BOB, MemberRole.MEMBER, NOW)).orElseThrow();
        changes.awaitRooms("room-created room-1 1", "member-added room-1 1 owner", "member-added room-1 2 member");
        assertThat(changes.position().in(ChangeSource.ROOMS)).hasValue(state.revision());

        User raised = new User(ALICE, new Handle("by-hand"), UserRole.MEMBER, UserStatus.ACTIVE, NOW, NOW);
        elsewhere
                .keyValue(Bucket.USERS.bucketName())
                .put(BucketKeys.user(ALICE), UserRecord.added(raised, "by-hand").toJson());
        elsewhere.keyValue(Bucket.USERS.bucketName()).delete(BucketKeys.user(ALICE));
        changes.awaitUsers("user-added 1 admin", "user-changed 1 member", "user-removed 1");

        changes.forget();
        servers.stop(0); // the messages of what is written now are lost to the store that listens
        state = writing.commit(done(state.remove(BOB, NOW))).orElseThrow();
        assertThat(writing.commit(rekey(state, "gap", List.of(), NOW))).isPresent();
        servers.start(0);
        Servers.await("connection", () -> connection.getStatus() == Connection.Status.CONNECTED);
        changes.awaitRooms("room-rekeyed room-1 2", "member-removed room-1 2");
    }

    private static boolean isRefused(JetStreamStore store) {
        try {
            assertThat(store.hasAdmin()).as("the old allowlist is served").isTrue();
            return false;
        } catch (QuorumUnconfirmedException e) {
            return String.valueOf(e.getMessage()).contains("created again while this node served it");
        }
    }

    private JetStreamStore open(Connection connection, String node) {
        return closers.add(JetStreamStore.open(
                () -> connection, JetStreamStoreOptions.of(node, Servers.OP_TIMEOUT, Duration.ofSeconds(2))));
    }

    private void awaitReported(String what, Endpoint endpoint) {
        long begun = System.nanoTime();
        recorder.await(endpoint, HangLimit.DURATION);
        report(what, begun);
        recorder.forget();
    }

    private static void report(String what, long begun) {
        System.out.printf(
                "ListenersOfAClusterIT: heard of a %s: %d ms%n", what, (System.nanoTime() - begun) / 1_000_000);
    }
}
