package io.unibus.node.cluster;

import io.unibus.bootstrap.JoinNegotiation;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.StoreGuard;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Repairs damaged files of the meta group before the server starts, since it would exit at once with them. */
record MetaRepair(StoreGuard guard, boolean isNeeded) {
    /**
     * Checks the store, and lets the negotiation wait for a quorum of the others if the meta group must be copied from them.
     *
     * @throws FatalException when it must, and repairs are manual, or when the store cannot be checked
     */
    static MetaRepair before(JoinNegotiation negotiation, StoreGuard guard, boolean isAutomatic) {
        try {
            guard.checkBeforeStart();
        } catch (IOException e) {
            throw new FatalException(ExitCode.TRY_AGAIN, String.valueOf(e.getMessage()), e);
        }
        Optional<DamageEntry> damage = guard.damage().find(ReplicaFolder.META);
        if (damage.isEmpty()) {
            return new MetaRepair(guard, false);
        }
        String problem = "this node's copy of the cluster's list of streams is damaged ("
                + damage.get().summary().text() + ")";
        boolean isNeeded = damage.get().phase() == DamageEntry.Phase.DAMAGED;
        if (isNeeded && !isAutomatic) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    problem + ". Nothing was changed. To do: check the disk, and start this node once with"
                            + " --disk-repair auto while the other nodes run");
        }
        negotiation.requireQuorumOfOthers(problem);
        return new MetaRepair(guard, isNeeded);
    }

    void approve() {
        if (isNeeded) {
            guard.approveMove(Set.of(ReplicaFolder.META), /* isBack= */ false);
        }
    }
}
