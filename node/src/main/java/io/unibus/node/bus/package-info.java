/**
 * The bus of this node: its nats-server child, the accounts, and the decisions about logins.
 *
 * <p>{@code ChildConfig} makes the content of {@code nats-server.conf}.
 */
@NullMarked
package io.unibus.node.bus;

import org.jspecify.annotations.NullMarked;
