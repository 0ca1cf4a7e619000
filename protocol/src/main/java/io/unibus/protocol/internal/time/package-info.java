/** Times and zones as people type them, for the client, the gateway and the commands. No stored or signed format uses these parsers. */
@NullMarked
package io.unibus.protocol.internal.time;

import org.jspecify.annotations.NullMarked;
