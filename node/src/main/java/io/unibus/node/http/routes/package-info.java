/** The table of routes and their handlers: rooms, users, histories, health, metrics and the console. */
@NullMarked
package io.unibus.node.http.routes;

import org.jspecify.annotations.NullMarked;
