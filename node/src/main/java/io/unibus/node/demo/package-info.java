/**
 * The script of {@code unibus demo}: three peers meet in an encrypted room on a temporary node, and then an evil node
 * lies to one. The testing libraries use the same temporary node.
 */
@NullMarked
package io.unibus.node.demo;

import org.jspecify.annotations.NullMarked;
