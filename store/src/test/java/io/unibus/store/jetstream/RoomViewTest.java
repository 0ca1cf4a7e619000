package io.unibus.store.jetstream;

import static io.unibus.store.StoreFixtures.ENCRYPTED;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.newRoom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.store.NewRoom;
import io.unibus.store.PageRequest;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.RoomRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the view of rooms with any sequence of entries. */
final class RoomViewTest {
    private static final Endpoint ALICE = endpoint(1);
    private static final RoomId ONE = new RoomId("one");
    private static final RoomId TWO = new RoomId("two");

    private final RoomView view = new RoomView();

    @Test
    void roomWhoseRecordIsRemovedIsInNoListOfRooms() {
        apply(1, ONE);
        apply(2, TWO);
        remove(3, ONE);
        assertThat(view.state(ONE)).isEmpty();
        assertThat(view.markerRevision(ONE)).isEqualTo(3);
        assertThat(view.roomsOf(ALICE, PageRequest.first(10)))
                .extracting(MemberRoom::roomId)
                .containsExactly(TWO);
        remove(4, TWO);
        assertThat(view.roomsOf(ALICE, PageRequest.first(10))).isEmpty();
        apply(5, ONE);
        assertThat(view.roomsOf(ALICE, PageRequest.first(10)))
                .extracting(MemberRoom::roomId)
                .containsExactly(ONE);
    }

    @Test
    void bucketThatIsReadAnewLeavesNothingBehind() {
        apply(1, ONE);
        view.clear();
        assertThat(view.roomsOf(ALICE, PageRequest.first(10))).isEmpty();
        apply(1, TWO);
        assertThat(view.roomsOf(ALICE, PageRequest.first(10)))
                .extracting(MemberRoom::roomId)
                .containsExactly(TWO);
        assertThat(view.takeChanged()).as("all is new").isEmpty();
    }

    @Test
    void roomHasAHistoryOnlyWhileItsRecordSaysSo() {
        applyWithHistory(1, TWO);
        applyWithHistory(2, ONE);
        assertThat(view.withStreams()).extracting(Room::roomId).containsExactly(ONE, TWO);
        apply(3, ONE);
        assertThat(view.withStreams()).extracting(Room::roomId).containsExactly(TWO);
        remove(4, TWO);
        assertThat(view.withStreams()).isEmpty();
        applyWithHistory(5, ONE);
        view.clear();
        assertThat(view.withStreams()).isEmpty();
    }

    @Test
    void membershipsThatChangedAreTakenOnce() {
        apply(1, ONE);
        assertThat(view.takeChanged()).contains(Set.of(new BucketKeys.OfMember(ONE, ALICE)));
        assertThat(view.takeChanged()).contains(Set.of());
        apply(2, ONE);
        assertThat(view.takeChanged()).as("the same again").contains(Set.of());
        remove(3, ONE);
        assertThat(view.takeChanged()).contains(Set.of(new BucketKeys.OfMember(ONE, ALICE)));
    }

    @Test
    void observerSeesItsChangeAlsoWhenOthersFollow() {
        try (RoomView.ChangeObserver observer = view.observe("change-1")) {
            apply(1, ONE);
            remove(2, ONE);
            assertThat(observer.revision()).hasValue(1);
            assertThat(observer.hasSeenAll()).isTrue();
            apply(4, TWO);
            assertThat(observer.hasSeenAll()).as("a write was skipped").isFalse();
        }
    }

    @Test
    void linksAreSkippedWithoutAGap() {
        try (RoomView.ChangeObserver observer = view.observe("change-3")) {
            apply(1, ONE);
            view.apply(new BucketEntry(BucketKeys.link(ONE, 1), new byte[] {1}, 2, false, Instant.EPOCH));
            apply(3, ONE);
            view.apply(new BucketEntry(BucketKeys.link(ONE, 2), new byte[0], 4, true, Instant.EPOCH));
            assertThat(observer.revision()).hasValue(3);
            assertThat(observer.hasSeenAll()).isTrue();
        }
        assertThat(view.roomsOf(ALICE, PageRequest.first(10)))
                .extracting(MemberRoom::roomId)
                .containsExactly(ONE);
    }

    @Test
    void recordUnderTheKeyOfAnotherRoomGrantsNothing() {
        byte[] record =
                RoomRecord.created(encryptedRoom(ONE, ALICE), "change", "set").toVerifiedJson();
        view.apply(new BucketEntry(BucketKeys.room(TWO), record, 1, false, Instant.EPOCH));

        assertThatThrownBy(() -> view.state(TWO)).isInstanceOf(StoreException.class);
        assertThat(view.state(ONE)).isEmpty();
    }

    @Test
    void checklistNamesTheMembershipsThatWereNotSeen() {
        apply(1, ONE);
        apply(2, TWO);
        MembershipChecklist checklist = new MembershipChecklist(view.all());
        checklist.markSeen(new BucketKeys.OfMember(TWO, ALICE));
        checklist.markSeen(new BucketKeys.OfMember(ONE, endpoint(2)));
        checklist.markSeen(new BucketKeys.OfMember(new RoomId("absent"), ALICE));

        List<BucketKeys.OfMember> unseen = new ArrayList<>();
        checklist.forEachUnseen(unseen::add);

        assertThat(unseen).containsExactly(new BucketKeys.OfMember(ONE, ALICE));
    }

    private void apply(long revision, RoomId room) {
        apply(revision, encryptedRoom(room, ALICE));
    }

    private void applyWithHistory(long revision, RoomId room) {
        RoomPolicy policy = ENCRYPTED.withHistory(new HistoryPolicy(Duration.ofHours(1), 1L << 26));
        apply(revision, newRoom(room, Subject.defaultFor(room), policy, ALICE, Instant.EPOCH));
    }

    private void apply(long revision, NewRoom room) {
        byte[] record = RoomRecord.created(room, "change-" + revision, "set").toVerifiedJson();
        view.apply(new BucketEntry(BucketKeys.room(room.room().roomId()), record, revision, false, Instant.EPOCH));
    }

    private void remove(long revision, RoomId room) {
        view.apply(new BucketEntry(BucketKeys.room(room), new byte[0], revision, true, Instant.EPOCH));
    }
}
