/** Tests that the README and the manual say what the programs do. */
@NullMarked
package io.unibus.cluster.docs;

import org.jspecify.annotations.NullMarked;
