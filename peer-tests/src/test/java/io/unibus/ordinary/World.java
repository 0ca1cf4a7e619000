package io.unibus.ordinary;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** The things on which the handlers of one service act. Its files outlive the worker. Its connections and its memory belong to the process. */
final class World {
    final Semaphore connections = new Semaphore(2);
    final AtomicInteger pictures = new AtomicInteger();

    private final JobQueue queue;
    private final Path directory;

    World(JobQueue queue, Path directory) {
        this.queue = queue;
        this.directory = directory;
    }

    Path path(String name) {
        return directory.resolve(name);
    }

    String record(IncomingJob job, String effect) throws IOException {
        Files.writeString(path(job.text() + ".effects"), effect + "\n", CREATE, APPEND);
        return effect;
    }

    boolean hasHappened(IncomingJob job, String event) {
        return Files.exists(path(job.text() + " " + event));
    }

    /** Notes an event, and returns whether it is new to this job. */
    boolean isFirst(IncomingJob job, String event) throws IOException {
        return path(job.text() + " " + event).toFile().createNewFile();
    }

    void signal(IncomingJob job, String name) {
        queue.find(job.id()).orElseThrow().signal(name, "");
    }
}
