package io.unibus.store;

import static io.unibus.store.StoreFixtures.endpoint;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.store.invitation.InvitationRejections;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class RejectionTest {
    private static final RoomId ROOM = new RoomId("room-1");
    private static final List<Rejection> ALL = List.of(
            new Rejection.RoomNotFound(ROOM),
            new Rejection.OfFile(RejectionCode.FILE_NOT_FOUND, "The room has no such file."),
            new Rejection.MemberNotFound(endpoint(1)),
            new Rejection.KeyNotFound(endpoint(1)),
            new Rejection.UserNotFound(endpoint(1)),
            new Rejection.NodeNotFound("n3"),
            new Rejection.NodeAlive("n3"),
            new Rejection.SubjectTaken(new Subject("chat")),
            new Rejection.RoomExists(ROOM),
            new Rejection.RoomDeleted(ROOM),
            new Rejection.MemberExists(endpoint(1)),
            new Rejection.RoomFull(ROOM),
            new Rejection.EpochConflict(Epoch.FIRST),
            new Rejection.KeysDoNotCoverMembers(new TreeSet<>(), new TreeSet<>()),
            new Rejection.ChainConflict(new ChainHead(7, ChainDigest.NONE)),
            new Rejection.LinkDoesNotMatch("no-owner", "No owner would remain."),
            new Rejection.HistoryFull(2, 3, 4),
            new Rejection.SharedHistoriesFull(9, 10),
            new Rejection.SharedHistoryTooLarge(1 << 20),
            new Rejection.UserLimit("--user-max-rooms", 2, 3, Optional.empty()),
            new Rejection.GuestLimit(1, 2),
            new Rejection.SuccessorUnknown(endpoint(1)),
            new Rejection.TooManyChanges(2),
            new Rejection.RoomWithoutHistory(ROOM),
            new Rejection.RoomNotQueue(ROOM),
            new Rejection.CheckpointNotFound(7),
            new Rejection.CheckpointStale(7),
            new Rejection.UploadDropped(),
            new Rejection.NodesOutdated("queues", List.of("n3")),
            new Rejection.RekeyRequired(ROOM),
            new Rejection.RoomNotEncrypted(ROOM),
            new Rejection.LastOwner(endpoint(1)),
            new Rejection.UserExists(endpoint(1)),
            new Rejection.HandleTaken(new Handle("bob"), endpoint(1)),
            new Rejection.UserRevoked(endpoint(1)),
            new Rejection.LastAdmin(endpoint(1)),
            new Rejection.OwnerOnly(ROOM),
            new Rejection.RightMissing(ROOM, "send"),
            new Rejection.AdminOnly(),
            new Rejection.CallerUnknown(endpoint(1)),
            new Rejection.CallerRevoked(endpoint(1)),
            InvitationRejections.unknown());

    @Test
    void theListHereIsComplete() {
        assertThat(ALL.stream().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrderElementsOf(Arrays.asList(Rejection.class.getPermittedSubclasses()));
    }

    /**
     * Lists the codes that clients depend on: a change here breaks the HTTP contract. Three occur more than once: {@code
     * history-full}, {@code user-limit}, and {@code user-revoked} for the caller and for a user whom the caller names.
     */
    @Test
    void codesNeverChange() {
        assertThat(ALL)
                .extracting(Rejection::code)
                .containsExactly(
                        "room-not-found",
                        "file-not-found",
                        "member-not-found",
                        "key-not-found",
                        "user-not-found",
                        "node-not-found",
                        "node-alive",
                        "subject-taken",
                        "room-exists",
                        "room-deleted",
                        "member-exists",
                        "room-full",
                        "epoch-conflict",
                        "keys-do-not-cover-members",
                        "chain-conflict",
                        "link-does-not-match",
                        "history-full",
                        "history-full",
                        "history-full",
                        "user-limit",
                        "user-limit",
                        "user-limit",
                        "too-many-changes",
                        "room-without-history",
                        "room-not-a-queue",
                        "checkpoint-not-found",
                        "checkpoint-stale",
                        "upload-dropped",
                        "nodes-outdated",
                        "rekey-required",
                        "room-not-encrypted",
                        "last-owner",
                        "user-exists",
                        "handle-taken",
                        "user-revoked",
                        "last-admin",
                        "owner-only",
                        "right-missing",
                        "admin-only",
                        "user-unknown",
                        "user-revoked",
                        "invitation-unknown");
    }

    @Test
    void detailsAreSentences() {
        assertThat(ALL).extracting(Rejection::detail).allMatch(detail -> detail.matches("\\S.*\\."));
    }
}
