/** The stored files of a room, which members can fetch while their sender is away. */
@NullMarked
package io.unibus.client.file;

import org.jspecify.annotations.NullMarked;
