/** Requests to the nodes of a cluster, and the pages of histories. */
@NullMarked
package io.unibus.client.internal.http;

import org.jspecify.annotations.NullMarked;
