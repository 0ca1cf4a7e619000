/** Tests of partitions and slow links. */
@NullMarked
package io.unibus.cluster.network;

import org.jspecify.annotations.NullMarked;
