package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.store.packed.PackedRoom;
import io.unibus.store.records.BucketKeys;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Records which memberships of some rooms a scan has seen, in one bit each. Not thread-safe. */
final class MembershipChecklist {
    private final List<PackedRoom> rooms;
    private final List<RoomId> ids;

    /** The number of the bit of each room's first member. */
    private final int[] firstBits;

    private final BitSet seen = new BitSet();

    /** @param rooms ordered by room id */
    MembershipChecklist(List<PackedRoom> rooms) {
        this.rooms = rooms;
        this.ids = rooms.stream().map(PackedRoom::id).toList();
        this.firstBits = new int[rooms.size()];
        for (int room = 1; room < firstBits.length; room++) {
            firstBits[room] =
                    firstBits[room - 1] + rooms.get(room - 1).endpoints().size();
        }
    }

    /** Marks a membership as seen. Ignores one that the rooms do not have. */
    void markSeen(BucketKeys.OfMember key) {
        int room = Collections.binarySearch(ids, key.room());
        int member = room < 0 ? -1 : Collections.binarySearch(rooms.get(room).endpoints(), key.endpoint());
        if (member >= 0) {
            seen.set(firstBits[room] + member);
        }
    }

    /** Passes each membership that was not seen to a visitor. */
    void forEachUnseen(Consumer<BucketKeys.OfMember> visitor) {
        for (int room = 0; room < firstBits.length; room++) {
            List<Endpoint> members = rooms.get(room).endpoints();
            for (int member = 0; member < members.size(); member++) {
                if (!seen.get(firstBits[room] + member)) {
                    visitor.accept(new BucketKeys.OfMember(ids.get(room), members.get(member)));
                }
            }
        }
    }
}
