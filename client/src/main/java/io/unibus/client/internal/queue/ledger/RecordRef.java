package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import java.util.Optional;

/** The place of a record with content, and the stored file that it names. */
public record RecordRef(BinaryId id, long position, Optional<BinaryId> file) {}
