package io.unibus.node.bus.login;

/**
 * Answers one {@link AuthRequest}; to be used once. Without an answer the server holds the client until its time limit.
 */
public interface AuthReply {
    /** Admits the client. */
    void allow(BusPermissions permissions);

    /** Refuses the client. Many clients do not try again after that. */
    void refuse(String reason);
}
