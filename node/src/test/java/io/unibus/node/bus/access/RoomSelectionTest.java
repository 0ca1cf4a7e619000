package io.unibus.node.bus.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.control.BusAccess;
import io.unibus.node.control.GrantedRoom;
import io.unibus.protocol.RoomId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RoomSelectionTest {
    private static final GrantedRoom NAMED = room("named");
    private static final GrantedRoom OTHER = room("other");

    private final RoomSelection selection = new RoomSelection(List.of(NAMED.roomId()));

    private static GrantedRoom room(String id) {
        return new GrantedRoom(new RoomId(id), "s".repeat(200) + id, "s".repeat(200) + id, true);
    }

    private static BusAccess.Granted memberOf(GrantedRoom... rooms) {
        return new BusAccess.Granted(List.of(rooms));
    }

    @Test
    void nameThatComesBeforeTheMembershipCountsForAMomentOnly() {
        assertThat(selection.select(memberOf(OTHER), Set.of(), 0)).isEmpty();

        assertThat(selection.select(memberOf(OTHER, NAMED), Set.of(), 1)).containsExactly(NAMED);
        assertThat(selection.select(memberOf(OTHER, NAMED), Set.of(), RoomSelection.UNMATCHED_LIFETIME.toNanos()))
                .isEmpty();
    }

    @Test
    void roomsThatDoNotFitDisplaceNoneThatIsHeld() {
        List<GrantedRoom> many =
                IntStream.range(0, 2_000).mapToObj(i -> room("r" + i)).toList();
        GrantedRoom last = many.get(many.size() - 1);
        selection.request(many.stream().map(GrantedRoom::roomId).toList());

        assertThat(selection.select(new BusAccess.Granted(many), Set.of(last), 0))
                .contains(last, many.get(0))
                .hasSizeLessThan(many.size());
    }

    @Test
    void namesThatCameWhileTheStoreWasReadWaitForTheNextSelection() {
        List<RoomId> late =
                IntStream.range(0, 100).mapToObj(i -> new RoomId("late" + i)).toList();
        RoomSelection selection = new RoomSelection(late);

        assertThat(selection.select(new BusAccess.Granted(List.of(), Optional.of(Set.of()), Set.of()), Set.of(), 0))
                .isEmpty();

        assertThat(selection.candidates()).containsExactlyInAnyOrderElementsOf(late);
    }
}
