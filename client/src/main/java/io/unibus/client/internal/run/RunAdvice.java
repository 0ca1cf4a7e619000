package io.unibus.client.internal.run;

/**
 * A sentence on the failure of a handler, for its stored error.
 *
 * @param isFinal whether no further attempt could change that failure
 */
public record RunAdvice(String text, boolean isFinal) {}
