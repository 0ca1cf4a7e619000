/** The export and import of histories and queues, for snapshots, backups and migrations. They need a bus, but no running keeper. */
@NullMarked
package io.unibus.streams.history.transfer;

import org.jspecify.annotations.NullMarked;
