/** The subcommands of {@code unibus room}. */
@NullMarked
package io.unibus.cli.room;

import org.jspecify.annotations.NullMarked;
