/** Tests of the packages, the launcher and the scripts of the build. */
@NullMarked
package io.unibus.cluster.packages;

import org.jspecify.annotations.NullMarked;
