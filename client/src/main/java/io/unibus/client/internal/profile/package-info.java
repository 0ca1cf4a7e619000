/** The file of a profile: where it is, its text, and how it is read and written. */
@NullMarked
package io.unibus.client.internal.profile;

import org.jspecify.annotations.NullMarked;
