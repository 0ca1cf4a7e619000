package io.unibus.client.internal.queue.log;

import io.unibus.client.ProblemException;
import io.unibus.client.file.StoredFile;
import io.unibus.client.job.JobContent;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The stored files that live as long as a queue's ledger names them. Each method blocks, and can be interrupted. */
public interface HeldFiles {
    /** The reaction to a lack of space. It returns when the upload shall ask again, or throws to end it. */
    interface SpaceWait {
        void after(ProblemException refusal);
    }

    /** Stores the content of a new job, and returns the id of its file. Gives up when no node has answered for the timeout. */
    String hold(JobContent content, Duration timeout);

    /** Stores a file under a name, as {@link #hold(JobContent, Duration)} does. */
    String hold(String name, JobContent content, Duration timeout);

    /** Stores a result or the value of a step, also through an outage, and returns the id of its file. */
    String holdResult(String name, JobContent content, SpaceWait wait);

    /** Describes a file; empty if it is gone or damaged. */
    Optional<StoredFile> describe(String id);

    /** Returns all files of the room, oldest first. */
    List<StoredFile> listAll();

    /** Opens a file, which must have the size that its record states. */
    InputStream open(String id, long size, Duration timeout);

    /** Returns one chunk of the content of a file, which must have the size that its record states. */
    byte[] readChunk(String id, long size, int number);

    /** Tells the node the position from which checkpoints decide about the file. */
    void attach(String id, long position);

    void delete(String id);
}
