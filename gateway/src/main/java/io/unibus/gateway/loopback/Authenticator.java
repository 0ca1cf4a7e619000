package io.unibus.gateway.loopback;

/** Decides who may use a {@link LoopbackServer}. Every user of the machine can connect to one. */
public interface Authenticator {
    /**
     * Returns if the request may go on to the handler. Does not read the body.
     *
     * @throws HttpProblem when it may not
     */
    void check(Exchange exchange);
}
