/** The differences between operating systems that matter to a peer: names of files, renaming, and who may read a file. */
@NullMarked
package io.unibus.client.internal.host;

import org.jspecify.annotations.NullMarked;
