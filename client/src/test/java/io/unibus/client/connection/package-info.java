/** Tests of how a client chooses a node, logs in and signs its requests. */
@NullMarked
package io.unibus.client.connection;

import org.jspecify.annotations.NullMarked;
