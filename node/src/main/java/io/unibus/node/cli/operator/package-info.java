/** The commands of an operator: setup, status, users, snapshots and migration. */
@NullMarked
package io.unibus.node.cli.operator;

import org.jspecify.annotations.NullMarked;
