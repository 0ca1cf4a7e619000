package io.unibus.node.config;

import java.util.OptionalLong;

/**
 * The limits for the size of stored files.
 *
 * @param userBytes for each user who is no admin; empty if unlimited
 */
public record FileLimits(long totalBytes, OptionalLong userBytes) {}
