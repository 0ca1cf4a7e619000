/** The parts of a queue that nodes and clients both know, as {@code docs/internals/queue-ledger.md} specifies. No part of it is API. */
@NullMarked
package io.unibus.protocol.internal.queue;

import org.jspecify.annotations.NullMarked;
