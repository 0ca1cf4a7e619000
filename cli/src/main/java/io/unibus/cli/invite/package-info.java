/** The commands that make invitation strings, and the one that joins by them. */
@NullMarked
package io.unibus.cli.invite;

import org.jspecify.annotations.NullMarked;
