/** The steps and waits of one run of a handler, in the order that {@code docs/internals/job-runs.md} specifies. Queues and fakes share it. */
@NullMarked
package io.unibus.client.internal.run;

import org.jspecify.annotations.NullMarked;
