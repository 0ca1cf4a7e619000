/** The commands of {@code unibus job}. They use only the public API of the client. */
@NullMarked
package io.unibus.cli.job;

import org.jspecify.annotations.NullMarked;
