package io.unibus.client.internal.queue.output;

import io.unibus.client.internal.codec.binary.BinaryId;

/** The name of a run: the time from one take of a job to its outcome. An attempt that sleeps has several. */
record RunKey(BinaryId job, long token) {}
