package io.unibus.client.job;

import java.util.Iterator;
import java.util.Optional;

/**
 * The jobs that meet a {@link JobQuery}, newest first. It reads only as far as it is asked, so {@link #hasNext} may wait for a node, and
 * may be called again after an {@link io.unibus.client.UnreachableException}. It can be iterated once, by one thread, and needs no
 * closing. Only the library implements this interface.
 */
@SuppressWarnings("IterableAndIterator")
public interface JobSearch extends Iterator<JobDetails>, Iterable<JobDetails> {
    /**
     * Returns the text with which {@link JobQuery#after} goes on after the last job that was returned, in any client. A job that ends in
     * between becomes the newest, so the later search misses it.
     */
    String cursor();

    /** Returns a sentence if jobs may be missing from what was read so far, since the queue has lost them before their age. */
    Optional<String> loss();

    @Override
    default Iterator<JobDetails> iterator() {
        return this;
    }
}
