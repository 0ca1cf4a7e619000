/** What the nodes know of damaged replicas, and the rules by which they are repaired. It reads no files itself. */
@NullMarked
package io.unibus.streams.damage;

import org.jspecify.annotations.NullMarked;
