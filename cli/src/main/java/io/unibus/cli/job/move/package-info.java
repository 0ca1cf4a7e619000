/** The work of {@code unibus job move}, without its arguments. */
@NullMarked
package io.unibus.cli.job.move;

import org.jspecify.annotations.NullMarked;
