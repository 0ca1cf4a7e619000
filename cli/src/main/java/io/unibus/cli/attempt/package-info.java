/** The messages between the script of a job and its {@code unibus serve}. */
@NullMarked
package io.unibus.cli.attempt;

import org.jspecify.annotations.NullMarked;
