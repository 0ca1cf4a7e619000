package io.unibus.node.control;

import io.unibus.protocol.Endpoint;

/**
 * A caller that redeems an invitation, and so need not be on the allowlist.
 *
 * @param address the address that the request came from
 */
public record Joiner(Endpoint endpoint, AdmittedCaller.Proof proof, String address) {}
