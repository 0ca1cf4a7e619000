/** The format of stored files, and their transfers. {@code docs/internals/crypto.md} specifies the format. */
@NullMarked
package io.unibus.client.internal.file;

import org.jspecify.annotations.NullMarked;
