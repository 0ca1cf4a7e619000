package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.queue.record.QueueContent;
import java.util.Optional;

/** The steps of a job as their records hold them, so that a large value is only a reference to its file. */
interface StepRecords {
    Optional<QueueContent> findValue(String name);

    /** Stores a value unless the step has one, and returns the value that counts. */
    QueueContent store(String name, QueueContent value);
}
