/** Offers the operations of the client library to a local program in any language. */
@NullMarked
package io.unibus.gateway;

import org.jspecify.annotations.NullMarked;
