/** The authentication of callers by the signatures of their requests. */
@NullMarked
package io.unibus.node.http.auth;

import org.jspecify.annotations.NullMarked;
