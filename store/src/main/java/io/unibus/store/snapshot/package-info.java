/**
 * Defines snapshots of a control plane, in a form that does not depend on the store: equal control planes give equal
 * bytes. This package defines the records, their order and the file format. The stores implement sources and targets.
 *
 * <p>The file is JSON Lines in one canonical form, so that equal stores give equal bytes: a line with the version, one
 * line per record, sorted by key, and a manifest with count and SHA-256 of each section. A room with a chain names its
 * head, {@code "head": {"number": N, "hash": "..."}}. A link is
 * {@code {"link": {"room_id": ..., "number": N, "link": "..."}}}, with its bytes in base64url. Import and migration
 * refuse a file or store in which the links of a room do not lead from the first to its head, each with the hash of the
 * previous one.
 *
 * <p>Readers ignore other fields of the first line, such as the {@code cluster_name} that earlier releases wrote.
 *
 * <p>In the file, histories follow the manifest: for each a line {@code history}, then one {@code message} for each,
 * and last a {@code history_manifest}. Before that, a partial snapshot has a line {@code incomplete_history} for each
 * history that is missing or ends early.
 */
@NullMarked
package io.unibus.store.snapshot;

import org.jspecify.annotations.NullMarked;
