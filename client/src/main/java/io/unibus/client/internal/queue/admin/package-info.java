/** Explains a queue to its operators, and changes its jobs, singly or in bulk. */
@NullMarked
package io.unibus.client.internal.queue.admin;

import org.jspecify.annotations.NullMarked;
