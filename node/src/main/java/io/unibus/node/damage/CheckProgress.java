package io.unibus.node.damage;

/** Is told how many of the bytes of a check have been read. It may pause the check. */
@FunctionalInterface
public interface CheckProgress {
    CheckProgress NONE = (done, total) -> {};

    void at(long done, long total) throws InterruptedException;
}
