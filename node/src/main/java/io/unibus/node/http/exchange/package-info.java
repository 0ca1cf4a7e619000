/** Routes, requests, answers and problems, as handlers see them. */
@NullMarked
package io.unibus.node.http.exchange;

import org.jspecify.annotations.NullMarked;
