/** The files and variables of this host, for the library, the commands and the node: typed paths and saved certificates. */
@NullMarked
package io.unibus.client.internal.host;

import org.jspecify.annotations.NullMarked;
