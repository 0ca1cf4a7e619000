/** Tests of the libraries for Python and TypeScript. */
@NullMarked
package io.unibus.cluster.sdk;

import org.jspecify.annotations.NullMarked;
