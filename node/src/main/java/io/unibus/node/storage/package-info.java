/** Opens the store of a data directory, for the node and for the commands on its host. */
@NullMarked
package io.unibus.node.storage;

import org.jspecify.annotations.NullMarked;
