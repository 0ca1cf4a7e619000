/** The version of the program, and how it ends. The node shares these with the commands. */
@NullMarked
package io.unibus.cli.program;

import org.jspecify.annotations.NullMarked;
