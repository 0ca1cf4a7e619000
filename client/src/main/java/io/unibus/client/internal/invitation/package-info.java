/** The two sides of an invitation string: the inviter's records and admissions, and the joiner's wait. */
@NullMarked
package io.unibus.client.internal.invitation;

import org.jspecify.annotations.NullMarked;
