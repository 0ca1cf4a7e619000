package io.unibus.client.file;

/** Receives the progress of a transfer, on the thread that waits for it. */
@FunctionalInterface
public interface FileProgress {
    FileProgress NONE = (done, total) -> {};

    /** Reports bytes, including those of the transfer that was resumed. */
    void moved(long done, long total);

    /** Reports the local bytes that are read before any is moved: the source of an upload, or the part that a download resumes. */
    default void hashed(long done, long total) {}
}
