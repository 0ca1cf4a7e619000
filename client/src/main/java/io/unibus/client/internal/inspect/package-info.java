/** The views and changes of a queue that only the commands and the page need. They are no API, since they hold sentences for people. */
@NullMarked
package io.unibus.client.internal.inspect;

import org.jspecify.annotations.NullMarked;
