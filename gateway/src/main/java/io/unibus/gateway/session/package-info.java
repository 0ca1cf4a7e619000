/** The open requests of a program, with their windows and limits, whatever their method and transport. */
@NullMarked
package io.unibus.gateway.session;

import org.jspecify.annotations.NullMarked;
