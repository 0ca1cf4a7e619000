package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.queue.output.QueueOutput;

/** The parts that the attempts of one service share. */
record WorkerStores(
        StepSpace steps,
        ChildSpace children,
        ResultSpace results,
        UnreadJobs unread,
        QueueOutput output,
        NoteCache notes,
        IdleRuns idle,
        OnceWarnings warnings) {}
