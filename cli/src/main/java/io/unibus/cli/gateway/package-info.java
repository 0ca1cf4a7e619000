/** The command {@code unibus gateway}, and what each command needs that serves HTTP on loopback. */
@NullMarked
package io.unibus.cli.gateway;

import org.jspecify.annotations.NullMarked;
