package io.unibus.client.internal.queue.log;

import io.unibus.client.job.JobContent;
import java.io.InputStream;
import java.time.Duration;

/** The stored files that live as long as a queue's ledger names them. Each method blocks, and can be interrupted. */
public interface HeldFiles {

    /** Stores a content, and returns the id of its file. Gives up when no node has answered for the timeout. */
    String hold(JobContent content, Duration timeout);

    /** Opens a file, which must have the size that its record states. */
    InputStream open(String id, long size, Duration timeout);

    /** Tells the node the position from which checkpoints decide about the file. */
    void attach(String id, long position);

    void delete(String id);
}
