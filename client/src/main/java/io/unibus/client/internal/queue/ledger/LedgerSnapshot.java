package io.unibus.client.internal.queue.ledger;

import io.unibus.protocol.internal.queue.CheckpointManifest;

/** The encoded state at a cut, which is not copied, and what the node learns of it. */
@SuppressWarnings("ArrayRecordComponent")
public record LedgerSnapshot(CheckpointManifest manifest, byte[] state) {}
