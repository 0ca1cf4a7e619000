/** Packs the jobs that have left a ledger into files, and finds them there. The format is in docs/internals/queue-archive.md. */
@NullMarked
package io.unibus.client.internal.queue.archive;

import org.jspecify.annotations.NullMarked;
