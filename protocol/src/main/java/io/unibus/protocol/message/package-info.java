/** The messages of calls and of presence, and their encoding. The frames of {@code io.unibus.protocol.frame} protect them. */
@NullMarked
package io.unibus.protocol.message;

import org.jspecify.annotations.NullMarked;
