/** The commands for stored files. */
@NullMarked
package io.unibus.cli.file;

import org.jspecify.annotations.NullMarked;
