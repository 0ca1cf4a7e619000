/** The hash function that all modules use. It is no API. */
@NullMarked
package io.unibus.protocol.digest;

import org.jspecify.annotations.NullMarked;
