/** The services that several programs of one gateway offer together. */
@NullMarked
package io.unibus.gateway.service;

import org.jspecify.annotations.NullMarked;
