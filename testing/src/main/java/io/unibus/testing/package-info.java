/** Tests of bots: {@link io.unibus.testing.TestBus} gives them a real node, and the fakes run handlers and take jobs without one. */
@NullMarked
package io.unibus.testing;

import org.jspecify.annotations.NullMarked;
