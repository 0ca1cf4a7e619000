/**
 * Immutable JSON values, and lines of limited length, for protocols that have one JSON object a line.
 *
 * <p>These values and {@code protocol.JsonObject} have one parser, {@code protocol.internal.json.JsonTree}, but stay two types. A
 * {@code JsonObject} reads a record: it notes each field that was read, converts numbers, may quote its input in a message, and cannot
 * be built or written. A gateway passes on any value with its exact digits, shares it among threads, and never quotes it. One type
 * would add that work to each line, or add the building and writing to the public API.
 */
@NullMarked
package io.unibus.gateway.json;

import org.jspecify.annotations.NullMarked;
