/** Copies the stories of ended jobs to a file or to standard output. */
@NullMarked
package io.unibus.cli.archive;

import org.jspecify.annotations.NullMarked;
