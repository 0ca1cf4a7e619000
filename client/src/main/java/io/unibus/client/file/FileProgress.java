package io.unibus.client.file;

/** Receives the progress of a transfer, on the thread that waits for it. */
@FunctionalInterface
public interface FileProgress {
    FileProgress NONE = (done, total) -> {};

    /** Called when the transfer has advanced. Both counts are bytes, and include those of the transfer that was resumed. */
    void moved(long done, long total);

    /**
     * Called when local bytes have been read before any is moved. These are the source of an upload, or the part that a
     * download resumes.
     */
    default void hashed(long done, long total) {}
}
