/** Encodes the numbers, texts and ids of which the formats of queues and files consist. */
@NullMarked
package io.unibus.client.internal.codec.binary;

import org.jspecify.annotations.NullMarked;
