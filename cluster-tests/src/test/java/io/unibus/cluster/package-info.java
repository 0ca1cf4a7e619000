/**
 * The fixtures that the packages below share. They run whole nodes as processes, started through {@code bin/unibus};
 * see {@link io.unibus.cluster.Scenario}.
 */
@NullMarked
package io.unibus.cluster;

import org.jspecify.annotations.NullMarked;
