package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.queue.record.QueueId;
import java.util.Optional;

/** The key or the file of a job that is done, with the position and the time of its result. */
public record DoneJob(QueueId id, Optional<QueueId> key, Optional<QueueId> file, long position, long ended) {}
