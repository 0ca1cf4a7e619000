/** The content and text of an invitation string, and the authority that it pins. */
@NullMarked
package io.unibus.client.internal.token;

import org.jspecify.annotations.NullMarked;
