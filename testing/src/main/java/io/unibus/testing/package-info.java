/** Tests of bots: {@link io.unibus.testing.TestBus} gives them a real node, and the fakes run a handler without one. */
@NullMarked
package io.unibus.testing;

import org.jspecify.annotations.NullMarked;
