/** The fault suite, random faults, and faults of calls and jobs. */
@NullMarked
package io.unibus.cluster.faults;

import org.jspecify.annotations.NullMarked;
