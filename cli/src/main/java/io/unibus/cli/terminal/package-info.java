/** Tables, prompts and interruption: how commands use the terminal and the standard streams. */
@NullMarked
package io.unibus.cli.terminal;

import org.jspecify.annotations.NullMarked;
