/** The rules of an HTTP port for an agent of A2A 1.0, which keep its traffic in the room. They apply at the agent's end. */
@NullMarked
package io.unibus.gateway.port.a2a;

import org.jspecify.annotations.NullMarked;
