/**
 * The enforcement of the allowlist and of memberships, at a login and on open connections.
 *
 * <p><b>A reload lets a grant reach live connections.</b> nats-server asks for the permissions of a connection once, at
 * its login.
 *
 * <ul>
 *   <li><em>A revocation closes the connection</em> ({@code KICK}). Every node follows all logins of the cluster, and
 *       after 300 ms closes what another node has left open. Events can be lost, so every 20 s it compares its registry
 *       with the servers' lists.
 *   <li><em>A grant reloads the unchanged configuration</em> ({@code RELOAD}). The server repeats the callout for each
 *       connection, and applies the new permissions if the answer names a configured user. So every answer names
 *       {@code peer}, whose password hash is too short to match, and so is quick to compare. Answers come from the
 *       registry, never from the store. A few reloads may follow each other at once; further ones take at most half of
 *       the time.
 *   <li><em>A connection may name its rooms</em>, so that a stranger's do not concern it: at the login, which needs no
 *       reload but holds only about a hundred, and later by a message.
 * </ul>
 *
 * <p>This behaviour of nats-server 2.15 is undocumented ({@code clientHasMovedToDifferentAccount} in its source);
 * {@code EnforcedBusIT} tests it.
 *
 * <p>Rejected alternatives: <em>Closing for a grant too</em>, or <em>short-lived logins</em>: messages would be lost.
 * <em>Wildcard permissions</em>: only encryption would separate rooms.
 *
 * <p>The server's log shows {@code peer} for everybody. During a reload, the server accepts no new connection.
 * It also drops the messages of a moment between accounts, so every reload goes through {@code BusChild#reload}.
 *
 * <p>With bus-auth {@code soft}, subscriptions that {@code enforce} would refuse are counted. Each subject counts once
 * per connection; the log has an example at most once a minute for each endpoint. The node checks soon after a login,
 * and then every 15 s or, with thousands of connections, less often, so it misses subscriptions that end in between. It
 * skips connections with more than 1,000 subscriptions, and logs this.
 */
@NullMarked
package io.unibus.node.bus.access;

import org.jspecify.annotations.NullMarked;
