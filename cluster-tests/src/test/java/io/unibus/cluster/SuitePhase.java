package io.unibus.cluster;

/** A part of the fault suite that can run without the others. The suite runs them in this order. */
public enum SuitePhase {
    /** Each {@link FaultKind}. */
    FAULTS,
    /** Damage to one disk while all other nodes run. */
    HARM,
    /** Damage to one disk while the other nodes are away in turn. */
    ABSENCE,
    /** A restore of a backup on empty disks. */
    RESTORE
}
