package io.unibus.protocol.message;

/**
 * The name of a call between two instances, as the sender of a message sees it.
 *
 * @param number chosen by the caller, from 1 to 2^53 - 1, and never again for that worker
 * @param isOfSender whether the sender of the message has opened the call
 */
public record CallId(long number, boolean isOfSender) {}
