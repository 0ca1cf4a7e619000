/**
 * Finds damage on a running node, tells the other nodes, and repairs it from them.
 *
 * <p>Each node judges only its own disk. {@code DiskCheck} reads its files, and {@code ReplicaComparison} compares its counts with
 * those of the other replicas. What they find goes into the {@code DamageFile}. {@code DamageExchange} publishes that, and collects
 * the reports of all nodes in {@code KnownDamage}, which readers and the health check ask. {@code ReplicaRepair} begins repairs by the rules of {@code RepairPolicy}, and {@code RepairCheck} ends them. Restarts are left to the
 * package {@code restart}. {@code DamageKeeper} owns the threads.
 */
@NullMarked
package io.unibus.node.damage;

import org.jspecify.annotations.NullMarked;
