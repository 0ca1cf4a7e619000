/** The commands that export, import and migrate a store, with their progress. */
@NullMarked
package io.unibus.node.cli.snapshot;

import org.jspecify.annotations.NullMarked;
