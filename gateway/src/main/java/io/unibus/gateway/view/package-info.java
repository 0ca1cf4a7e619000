/** The values and errors of the client as the protocol shows them. */
@NullMarked
package io.unibus.gateway.view;

import org.jspecify.annotations.NullMarked;
