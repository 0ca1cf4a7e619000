package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.queue.record.QueueId;
import java.util.Optional;

/** The place of a record with content, and the stored file that it names. */
public record RecordRef(QueueId id, long position, Optional<QueueId> file) {}
