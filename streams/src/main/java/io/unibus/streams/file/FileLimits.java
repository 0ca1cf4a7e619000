package io.unibus.streams.file;

import java.util.OptionalLong;

/**
 * The limits for the size of stored files.
 *
 * @param userBytes for each user who is no admin; empty if unlimited
 * @param totalName the name under which the operator sets {@code totalBytes}, for refusals
 * @param userName the same for {@code userBytes}
 */
public record FileLimits(long totalBytes, OptionalLong userBytes, String totalName, String userName) {}
