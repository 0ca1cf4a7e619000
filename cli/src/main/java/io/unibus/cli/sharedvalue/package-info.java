/** The commands for the named values of a queue. */
@NullMarked
package io.unibus.cli.sharedvalue;

import org.jspecify.annotations.NullMarked;
