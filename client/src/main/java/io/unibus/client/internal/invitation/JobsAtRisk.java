package io.unibus.client.internal.invitation;

import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.protocol.chain.ChainState;

/** The jobs in a room's history, which end for good when an invitation or a grant gives the room its first table of rights. */
public final class JobsAtRisk {
    private JobsAtRisk() {}

    /** Returns whether a room can have such jobs. */
    public static boolean canBeIn(ChainState room) {
        return room.rights().isEmpty()
                && room.policy().history().isPresent()
                && !room.policy().isQueue();
    }

    public static long countOpen(JobQueue jobs) {
        return jobs.list().stream()
                .filter(job -> job.state() == JobInfo.State.WAITING || job.state() == JobInfo.State.RUNNING)
                .count();
    }

    /** Returns the warning that a grant of all rights is left out for their sake. */
    public static String unsignedGrant(ChainState room) {
        return "the grant of all is not signed, so that " + room.subject()
                + " can still carry jobs. Before you lower the default, run `unibus room allow " + room.subject()
                + " MEMBER all --yes`, which ends them for good";
    }
}
