package io.unibus.client.internal.run;

import io.unibus.client.job.JobContent;

/** A job whose large steps are files, for a gateway that cannot hold many of them in memory. Thread-safe. */
public interface LargeSteps {
    /** Returns the size of the file that holds the value of a step; 0 if there is no such step, or if its record holds the value. */
    long fileSizeOf(String step);

    /** Stores the value of a step unless it has one, without loading a large one. Returns whether this value is the one that counts. */
    boolean storeContent(String step, JobContent value);
}
