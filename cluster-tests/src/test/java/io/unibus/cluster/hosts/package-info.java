/** Tests of clusters that form, grow, change their settings and replace hosts. */
@NullMarked
package io.unibus.cluster.hosts;

import org.jspecify.annotations.NullMarked;
