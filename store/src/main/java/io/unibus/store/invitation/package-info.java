/** The rules by which invitations are registered, used and ended, the same for a node and for a command on its host. */
@NullMarked
package io.unibus.store.invitation;

import org.jspecify.annotations.NullMarked;
