/** The commands that make invitation strings, and the one that joins by them. */
@NullMarked
package io.unibus.node.cli.invite;

import org.jspecify.annotations.NullMarked;
