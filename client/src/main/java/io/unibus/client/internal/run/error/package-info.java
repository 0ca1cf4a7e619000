/** The errors of steps as data, which a replay throws again. {@code docs/internals/stored-errors.md} has the format. */
@NullMarked
package io.unibus.client.internal.run.error;

import org.jspecify.annotations.NullMarked;
