package io.unibus.ordinary;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    List<String> effects(IncomingJob job) throws IOException {
        return effects(directory, job.text());
    }

    /** Returns the effects of the job with a text, in the directory of a world. */
    static List<String> effects(Path directory, String text) throws IOException {
        Path file = directory.resolve(text + ".effects");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    boolean hasHappened(IncomingJob job, String event) {
        return Files.exists(path(job.text() + " " + event));
    }

    /** Notes an event, and returns whether it is new to this job. */
    boolean isFirst(IncomingJob job, String event) throws IOException {
        return path(job.text() + " " + event).toFile().createNewFile();
    }

    /** Notes an event, and returns how often it has now happened to this job. */
    int count(IncomingJob job, String event) throws IOException {
        int count = 1;
        while (!isFirst(job, event + " #" + count)) {
            count++;
        }
        return count;
    }

    void signal(IncomingJob job, String name) {
        queue.find(job.id()).orElseThrow().signal(name, "");
    }
}
