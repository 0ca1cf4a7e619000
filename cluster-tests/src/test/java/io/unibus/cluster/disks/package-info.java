/** Tests of damaged and full disks, repairs, backups and migrations. */
@NullMarked
package io.unibus.cluster.disks;

import org.jspecify.annotations.NullMarked;
