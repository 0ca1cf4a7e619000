package io.unibus.streams.file;

import io.unibus.protocol.internal.file.FileReservation;

/** The files that a command copies. */
public enum FileScope {
    ALL,
    /** Only those that queues hold: a job is never copied without its content. */
    OF_JOBS;

    boolean includes(FileReservation file) {
        return this == ALL || file.isHeld();
    }
}
