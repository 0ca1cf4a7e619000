/** Reads the jobs that releases up to 0.7.0 stored in rooms with history, and copies them into a queue. */
@NullMarked
package io.unibus.client.internal.salvage;

import org.jspecify.annotations.NullMarked;
