package io.unibus.protocol.internal.queue;

import io.unibus.protocol.Endpoint;

/**
 * A checkpoint that a node says it has completely. The three fields together name it.
 *
 * @param digest the {@link CheckpointManifest#digest} of its manifest
 */
public record StoredCheckpoint(long position, String digest, Endpoint uploader) {}
