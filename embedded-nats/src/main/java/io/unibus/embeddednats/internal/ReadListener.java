package io.unibus.embeddednats.internal;

/** Is told how much a check has read. It may pause the check, to limit its rate. */
@FunctionalInterface
public interface ReadListener {
    ReadListener NONE = bytes -> {};

    void read(long bytes) throws InterruptedException;
}
