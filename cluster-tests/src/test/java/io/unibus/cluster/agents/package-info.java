/** Tests of the examples of agents, with their frameworks. */
@NullMarked
package io.unibus.cluster.agents;

import org.jspecify.annotations.NullMarked;
