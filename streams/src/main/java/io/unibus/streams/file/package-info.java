/**
 * The stored files of rooms: their storage, limits, freeing and copying. One stream has a record for each file, and another has
 * the chunks. Both are created with the first file.
 *
 * <p>Records change only by compare-and-set. Chunks are named after a random id of their upload, and are purged only when a stored
 * record has given that upload up. So any nodes may free space at once, and a purge is right however late it arrives.
 */
@NullMarked
package io.unibus.streams.file;

import org.jspecify.annotations.NullMarked;
