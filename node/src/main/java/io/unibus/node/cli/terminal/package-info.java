/** Tables, prompts, progress and interruption: how commands use the terminal and the standard streams. */
@NullMarked
package io.unibus.node.cli.terminal;

import org.jspecify.annotations.NullMarked;
