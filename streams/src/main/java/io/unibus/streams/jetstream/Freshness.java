package io.unibus.streams.jetstream;

/** The demands on a read. */
public enum Freshness {
    /** Any replica answers, which may lag. */
    ANY,
    /** The answer includes every write that was acknowledged before the call. */
    CONFIRMED
}
