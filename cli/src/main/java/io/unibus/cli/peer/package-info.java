/** The commands of a peer: its identity and its messages, and the parts that other commands on the bus share. */
@NullMarked
package io.unibus.cli.peer;

import org.jspecify.annotations.NullMarked;
