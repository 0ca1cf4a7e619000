/** The gateway as JSON-RPC on a pair of pipes, one object a line. */
@NullMarked
package io.unibus.gateway.stdio;

import org.jspecify.annotations.NullMarked;
