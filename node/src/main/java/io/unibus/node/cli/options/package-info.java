/** The base classes of commands, and the options and arguments that several of them take. */
@NullMarked
package io.unibus.node.cli.options;

import org.jspecify.annotations.NullMarked;
