/**
 * The one place that stops the server of a running node. Detectors report a {@code StopCause} to the {@code StopKeeper}, which does
 * what the {@code StopPolicy} decides. No state of the network is such a cause.
 */
@NullMarked
package io.unibus.node.restart;

import org.jspecify.annotations.NullMarked;
