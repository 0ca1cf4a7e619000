/** The lists that operators search and page through: connected peers, rooms with their histories, and users. */
@NullMarked
package io.unibus.node.overview;

import org.jspecify.annotations.NullMarked;
