/** Tests of peers and operators while nodes or peers go away. */
@NullMarked
package io.unibus.cluster.failover;

import org.jspecify.annotations.NullMarked;
