/** What the script of a job and its {@code unibus serve} say to each other. */
@NullMarked
package io.unibus.cli.attempt;

import org.jspecify.annotations.NullMarked;
