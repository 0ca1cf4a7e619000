/** The command {@code unibus work}, which hands an app to the worker of its language. */
@NullMarked
package io.unibus.cli.work;

import org.jspecify.annotations.NullMarked;
