/**
 * The compact form in which a node of a cluster keeps all rooms and users in memory. It never leaves the process, so it
 * can change with any version.
 */
@NullMarked
package io.unibus.store.packed;

import org.jspecify.annotations.NullMarked;
