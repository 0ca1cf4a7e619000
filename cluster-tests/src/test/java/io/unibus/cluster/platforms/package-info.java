/** Tests of Windows under Wine, arm64 under qemu, and containers. */
@NullMarked
package io.unibus.cluster.platforms;

import org.jspecify.annotations.NullMarked;
