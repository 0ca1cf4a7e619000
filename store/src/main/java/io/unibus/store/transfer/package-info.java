/**
 * Migrates the store of a single node to a cluster, and imports and exports snapshots of the buckets.
 *
 * <p><b>A migration signs what it writes.</b> A migration may be killed at any write, and its source may change before
 * the next run. That run must update the records of the first, but none that a node has written. So a migration has a
 * random name, kept in a file beside the database, from which it derives the names of its changes. Each change by a
 * node puts another name into the record. A record that the migration wrote last may be replaced, or removed if it is a
 * room; any other difference is a conflict. Users are never removed.
 *
 * <p>Rejected alternatives: <em>Comparing with the backups of unfinished runs</em>: the last writes of an
 * {@code --online} run are in no backup. <em>A mark in the cluster</em>: it does not say which records are still the
 * migration's.
 *
 * <p>Without that file, differences are conflicts, and the remedy is an empty cluster. An import of a snapshot replaces
 * nothing.
 */
@NullMarked
package io.unibus.store.transfer;

import org.jspecify.annotations.NullMarked;
