/** Tests of handlers with steps, children, questions and conversations, in simulated time. */
@NullMarked
package io.unibus.client.run;

import org.jspecify.annotations.NullMarked;
