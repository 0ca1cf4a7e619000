/** The cells and rows in which commands show jobs. */
@NullMarked
package io.unibus.cli.job.table;

import org.jspecify.annotations.NullMarked;
