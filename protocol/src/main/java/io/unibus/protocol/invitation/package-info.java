/** Invitations as nodes know them: their terms, their redemptions, and the text that an invitation's key signs. */
@NullMarked
package io.unibus.protocol.invitation;

import org.jspecify.annotations.NullMarked;
