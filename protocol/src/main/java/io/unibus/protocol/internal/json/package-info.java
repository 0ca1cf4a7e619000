/** The JSON parser that the modules of unibus share. It is not part of the API. */
@NullMarked
package io.unibus.protocol.internal.json;

import org.jspecify.annotations.NullMarked;
