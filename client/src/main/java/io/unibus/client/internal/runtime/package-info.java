/** The clock, the threads and the tasks of a client. */
@NullMarked
package io.unibus.client.internal.runtime;

import org.jspecify.annotations.NullMarked;
