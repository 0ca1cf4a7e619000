/** Text as people type it and editors save it, for the client, the commands and the node. Its callers read the files. */
@NullMarked
package io.unibus.protocol.internal.text;

import org.jspecify.annotations.NullMarked;
