/** Reads the options that choose jobs by their states and labels, and changes the chosen ones. */
@NullMarked
package io.unibus.cli.job.selection;

import org.jspecify.annotations.NullMarked;
