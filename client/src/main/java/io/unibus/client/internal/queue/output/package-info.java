/** The live output of jobs: workers keep it in memory, and followers fetch it with calls. */
@NullMarked
package io.unibus.client.internal.queue.output;

import org.jspecify.annotations.NullMarked;
