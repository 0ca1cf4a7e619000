/** Joining a bus by an invitation string, which makes or extends a profile. */
@NullMarked
package io.unibus.client.join;

import org.jspecify.annotations.NullMarked;
