/** What an HTTP port adds for an agent of A2A 1.0, so that no traffic leaves the room. All of it runs at the agent's end. */
@NullMarked
package io.unibus.gateway.port.a2a;

import org.jspecify.annotations.NullMarked;
