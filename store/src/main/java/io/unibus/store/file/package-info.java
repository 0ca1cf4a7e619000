/** Replaces the small files of the store and of the node, so that a crash leaves none half written. */
@NullMarked
package io.unibus.store.file;

import org.jspecify.annotations.NullMarked;
