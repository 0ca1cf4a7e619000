/** Reading of the text files that people type and editors save, for the library and for the programs of unibus. */
@NullMarked
package io.unibus.client.internal.text;

import org.jspecify.annotations.NullMarked;
