/** Tests with web servers, application frameworks and reverse proxies. */
@NullMarked
package io.unibus.cluster.servers;

import org.jspecify.annotations.NullMarked;
