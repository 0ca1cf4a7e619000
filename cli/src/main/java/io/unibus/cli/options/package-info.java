/** The base classes of commands, and the options and arguments that several of them take. */
@NullMarked
package io.unibus.cli.options;

import org.jspecify.annotations.NullMarked;
