/** The commands with which monitoring systems and admins watch a node: {@code check} and {@code console}. */
@NullMarked
package io.unibus.node.cli.monitor;

import org.jspecify.annotations.NullMarked;
