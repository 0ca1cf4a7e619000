/** The commands for the Model Context Protocol. They use only the public API of the client. */
@NullMarked
package io.unibus.cli.mcp;

import org.jspecify.annotations.NullMarked;
