package io.unibus.client.internal.queue.ledger;

import io.unibus.protocol.Endpoint;

/** The member that has paused a service, and the time by its clock. */
public record ServicePause(Endpoint member, long since) {}
