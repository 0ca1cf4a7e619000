package io.unibus.cli.room;

import io.unibus.client.Rooms;
import io.unibus.client.VerifiedChain;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.MemberRights;
import java.util.Optional;

/** The notice for a grant whose holder can submit a job again under a key that the team has used. */
public final class UnsharedKeys {
    private UnsharedKeys() {}

    /** Returns the notice, if a grant in this room needs it. Call it before the grant, since it can fail. */
    public static Optional<String> noticeFor(MemberRights grant, Rooms rooms, RoomId room) {
        return Optional.of(room)
                .filter(unused -> grant.callsUnmanaged())
                .flatMap(rooms::verify)
                .map(VerifiedChain::state)
                .filter(ChainState::hasSecondRules)
                .map(
                        queue -> "without manage, the job keys of this member are not shared in " + queue.subject()
                                + ": another identity with the same key gets a second job. For your own web server, add manage");
    }
}
