/** The periodic service on which the keepers of histories, queues, shards and files run, with their one rule for warnings. */
@NullMarked
package io.unibus.streams.keeper;

import org.jspecify.annotations.NullMarked;
