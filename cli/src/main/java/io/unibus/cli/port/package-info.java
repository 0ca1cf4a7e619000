/** The commands that carry a server's port through a room. */
@NullMarked
package io.unibus.cli.port;

import org.jspecify.annotations.NullMarked;
