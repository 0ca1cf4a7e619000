/** The Unix socket through which several programs share one gateway. */
@NullMarked
package io.unibus.gateway.socket;

import org.jspecify.annotations.NullMarked;
