/** The table of the methods, and the code of each. */
@NullMarked
package io.unibus.gateway.operation;

import org.jspecify.annotations.NullMarked;
