package io.unibus.node.config;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The configuration of scheduled backups.
 *
 * @param every the time from the beginning of a good backup to that of the next
 * @param keep the number of good backups that stay
 */
public record BackupConfig(Path directory, Duration every, int keep) {}
