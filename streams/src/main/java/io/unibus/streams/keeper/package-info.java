/** The runner of the chores of the keepers of histories, queues, shards and files, with their one rule for warnings. */
@NullMarked
package io.unibus.streams.keeper;

import org.jspecify.annotations.NullMarked;
