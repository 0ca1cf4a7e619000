/** The server of the room page, whose files are the resources of this package. */
@NullMarked
package io.unibus.gateway.chat;

import org.jspecify.annotations.NullMarked;
