/** The command {@code unibus dev}: a node, a user, a queue, its page and a worker for one project. */
@NullMarked
package io.unibus.node.cli.dev;

import org.jspecify.annotations.NullMarked;
