package io.unibus.node.disk;

/** The rules for a damaged replica before its server starts. Pure functions. */
public final class StartRule {
    private StartRule() {}

    /**
     * Returns whether the replica is set aside. A server takes a hole for deleted records, and as a leader makes the others delete
     * them too. So a replica stays only if no other can be whole.
     */
    public static boolean setsAside(DamageEntry.Phase phase, int replicas, int imperfectOthers) {
        return phase == DamageEntry.Phase.DAMAGED && imperfectOthers < replicas - 1;
    }

    /**
     * Returns whether its Raft folder stays. With that the server votes while it fetches the stream, and cannot lead. Without it, its
     * vote counts only if all servers vote.
     *
     * @param mayListHole whether a server has taken the hole into its state, and so perhaps into a snapshot
     * @param mayHaveLastLog whether acknowledged entries may be in no other log, which weighs more than such a snapshot
     */
    public static boolean keepsRaft(boolean isRaftDamaged, boolean mayListHole, boolean mayHaveLastLog) {
        return !isRaftDamaged && (!mayListHole || mayHaveLastLog);
    }

    /** Returns whether this replica and the other damaged ones are a majority, and no whole leader was verified. */
    public static boolean mayHaveLastLog(boolean isApproved, int replicas, int imperfectOthers) {
        return !isApproved && imperfectOthers >= replicas / 2;
    }
}
