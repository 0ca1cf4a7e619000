/** The requests and answers of the routes for stored files. They are not part of the API. */
@NullMarked
package io.unibus.protocol.internal.file;

import org.jspecify.annotations.NullMarked;
