package io.unibus.client.internal.chain;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Room;
import java.util.function.Supplier;

/** Handles the refusal of a link of version 4 by nodes that are not all upgraded yet. */
public final class OutdatedNodes {
    private static final String CODE = "nodes-outdated";

    private OutdatedNodes() {}

    /** Makes a change. A node that cannot read its link refuses as {@code nodes-outdated}, like one that only knows of such a node. */
    public static Room refuse(Supplier<Room> change) {
        try {
            return change.get();
        } catch (ProblemException e) {
            if (e.hasCode("malformed-" + EncodedLink.WHAT) && e.detail().contains("use a newer unibus")) {
                ProblemException outdated = new ProblemException(
                        409,
                        CODE,
                        "The node runs an earlier release, which has no upgraded queues. Upgrade all nodes.");
                outdated.initCause(e);
                throw outdated;
            }
            throw e;
        }
    }

    /** Gives a queue the second rules, or else warns and gives it what the nodes can store. */
    public static Room orFirstRules(Supplier<Room> withSecondRules, Supplier<Room> withFirstRules) {
        try {
            return refuse(withSecondRules);
        } catch (ProblemException e) {
            if (!e.hasCode(CODE)) {
                throw e;
            }
            Room queue = withFirstRules.get();
            ClientLog.warn(
                    "the queue {0} has no tenants, managers, undo or archive yet, since a node runs an earlier release."
                            + " After the upgrade of all nodes, run `unibus room upgrade {0}`",
                    queue.subject());
            return queue;
        }
    }
}
