/**
 * Reads the files of a JetStream store, to find damage that the server overlooks or hides. The formats are those of
 * {@code server/filestore.go} and {@code server/raft.go} of nats-server. Not part of the library's API.
 */
@NullMarked
package io.unibus.embeddednats.internal;

import org.jspecify.annotations.NullMarked;
