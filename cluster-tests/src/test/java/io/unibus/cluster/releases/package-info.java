/** Tests with the data, peers, nodes and libraries of releases. */
@NullMarked
package io.unibus.cluster.releases;

import org.jspecify.annotations.NullMarked;
