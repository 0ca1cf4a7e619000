/** The commands of a peer: its identity, its rooms and their messages. */
@NullMarked
package io.unibus.cli.peer;

import org.jspecify.annotations.NullMarked;
