/** The conversations of agents, which are stored in the values of a queue. docs/internals/conversations.md has their format. */
@NullMarked
package io.unibus.client.internal.queue.conversation;

import org.jspecify.annotations.NullMarked;
