/** Sizes and paths as people type them, in arguments and in the configuration of a node. */
@NullMarked
package io.unibus.cli.value;

import org.jspecify.annotations.NullMarked;
