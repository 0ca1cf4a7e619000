/**
 * The files and variables of this host, for the library, the commands and the node: typed paths, saved certificates, and how
 * operating systems differ in names, renaming, and who may read a file.
 */
@NullMarked
package io.unibus.client.internal.host;

import org.jspecify.annotations.NullMarked;
