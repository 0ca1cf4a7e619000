/** The parts of the client that only a gateway needs, since it relays the writes, outcomes and offers of other programs. */
@NullMarked
package io.unibus.client.internal.relay;

import org.jspecify.annotations.NullMarked;
