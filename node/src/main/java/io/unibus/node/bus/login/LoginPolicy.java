package io.unibus.node.bus.login;

/**
 * Decides which clients may log in to the bus. Its methods are called on threads that must not be blocked. Thread-safe.
 */
public interface LoginPolicy {
    /** Answers a request of this node's server, now or later. */
    void decide(AuthRequest request, AuthReply reply);

    /** Records a request that another node answers. */
    void recordRemote(AuthRequest request);
}
