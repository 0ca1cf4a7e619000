/** Immutable JSON values, and lines of limited length, for protocols that have one JSON object a line. */
@NullMarked
package io.unibus.gateway.json;

import org.jspecify.annotations.NullMarked;
