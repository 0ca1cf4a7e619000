package io.unibus.client.internal.chain;

import io.unibus.client.ProblemException;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.MemberRights;

/** Checks new grants of rights. It is no rule of the chain, so stored rights and issued invitations stay valid. */
public final class GrantRules {
    private GrantRules() {}

    /** Refuses a grant in a queue that would give more than it says. */
    public static void requireHonest(MemberRights grant, RoomPolicy room) {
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
