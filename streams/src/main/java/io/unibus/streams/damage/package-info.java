/** Tells the readers of streams which replicas are damaged, and what is lost. It reads no files itself. */
@NullMarked
package io.unibus.streams.damage;

import org.jspecify.annotations.NullMarked;
