package io.unibus.node.restart;

/** A reason to restart this node's server. It counts once it has lasted for its number of seconds. */
public enum StopCause {
    RUNAWAY(Urgency.AT_ONCE, 0, "it hangs in a damaged block"),
    EXPOSED_HOLE(Urgency.AT_ONCE, 1, "a damaged replica could lead, and pass its damage on"),
    SILENT_HOLE(Urgency.UNASKED, 5, "it does not answer, so nothing keeps a damaged replica from leading"),
    SILENCE(Urgency.UNASKED, 60, "it has not answered for 60 s"),
    FAILED_WRITES(Urgency.UNASKED, 5, "it has failed to write, and its disk has space again"),

    /** Only on a single node. The delay leaves the server to the command or the backup that has found the damage. */
    BAD_RECORDS(Urgency.UNASKED, 60, "bad records are taken out of its streams"),
    /** Only on a single node. */
    STUCK_STREAM(Urgency.UNASKED, 0, "bad records are taken out of its streams"),
    ORDERED_REPAIR(Urgency.ORDERED, 0, "`unibus verify --repair` has asked for a repair"),
    HOLE(Urgency.SOON, 0, "damaged replicas are copied again"),
    RAFT_DAMAGE(Urgency.WHEN_SAFE, 0, "replicas with damaged Raft files are copied again"),
    NO_WHOLE_COPY(Urgency.ORDERED, 10, "damaged replicas are put back, since no whole copy is left"),
    NO_LEADER(Urgency.SOON, 60, "damaged replicas are put back, since no other one can lead");

    /** The conditions of a restart. Each level waits for all that the levels before it wait for. */
    enum Urgency {
        /** Waits for nothing, since the server does harm, unless the last restart has not cured the same damage. */
        AT_ONCE,
        /** Waits for the backoff. */
        UNASKED,
        /** Waits for an operator's lease to end, and for the repairs of other nodes. */
        ORDERED,
        /** Waits a while for the others to have a quorum without this server. */
        SOON,
        /** Waits for that quorum without a limit. */
        WHEN_SAFE
    }

    final Urgency urgency;
    final int seconds;
    final String reason;

    StopCause(Urgency urgency, int seconds, String reason) {
        this.urgency = urgency;
        this.seconds = seconds;
        this.reason = reason;
    }
}
