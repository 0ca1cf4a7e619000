package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import java.util.Optional;

/** The key or the file of a job that is done, with the position and the time of its result. */
public record DoneJob(BinaryId id, Optional<BinaryId> key, Optional<BinaryId> file, long position, long ended) {}
