/**
 * The clock, the threads and the tasks of a client.
 *
 * <p>The unit tests of the client's core run on a {@code ManualRuntime}, whose time passes only when the test says so,
 * against a {@code RecordingLink}.
 */
@NullMarked
package io.unibus.client.internal.runtime;

import org.jspecify.annotations.NullMarked;
