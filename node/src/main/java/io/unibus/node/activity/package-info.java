/** The recent traffic of a node, which it keeps in memory for the charts of the console. */
@NullMarked
package io.unibus.node.activity;

import org.jspecify.annotations.NullMarked;
