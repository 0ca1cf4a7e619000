package io.unibus.client.internal.chain;

import io.unibus.client.ProblemException;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.MemberRights;

/** Checks new grants of rights. It is no rule of the chain, so stored rights and issued invitations stay valid. */
public final class GrantRules {
    private GrantRules() {}

    /** Refuses a grant that a room cannot hold, or that would give more than it says. */
    public static void requireGrantable(MemberRights grant, ChainState room) {
        requireGrantable(grant, room.policy());
        if (grant.namesManage() && !room.hasSecondRules()) {
            throw new ProblemException(
                    409,
                    "queue-not-upgraded",
                    "Nothing was granted, since an earlier release made this queue without the right manage. Run `unibus room upgrade "
                            + room.subject() + "` first.");
        }
    }

    /** Refuses such a grant in a room that is about to be created. */
    public static void requireGrantable(MemberRights grant, RoomPolicy room) {
        if (grant.namesManage() && !room.isQueue()) {
            throw new ProblemException(
                    409,
                    "room-not-a-queue",
                    "Nothing was granted, since manage is a right over jobs, and this room is no queue. Leave it out.");
        }
        if (room.isQueue() && grant.omitsRead()) {
            throw new ProblemException(
                    400,
                    "grant-without-read",
                    "Nothing was granted, since each member of a queue can read all its jobs, results and conversations, and "
                            + grant + " does not say so. If that is what you want, grant " + grant.fullText()
                            + ". For users who must not read, put a web server between them and the queue.");
        }
    }
}
