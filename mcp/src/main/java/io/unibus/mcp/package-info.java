/** Carries the Model Context Protocol through rooms, and offers rooms as its tools. */
@NullMarked
package io.unibus.mcp;

import org.jspecify.annotations.NullMarked;
