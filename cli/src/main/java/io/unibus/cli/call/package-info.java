/** The commands for calls, presence and services. They use only the public API of the client. */
@NullMarked
package io.unibus.cli.call;

import org.jspecify.annotations.NullMarked;
