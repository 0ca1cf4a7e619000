/** Scheduled backups: their directory, their verification, and their state. */
@NullMarked
package io.unibus.node.backup;

import org.jspecify.annotations.NullMarked;
