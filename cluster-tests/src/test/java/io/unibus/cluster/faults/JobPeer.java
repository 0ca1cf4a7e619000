package io.unibus.cluster.faults;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A worker or a submitter of jobs in a process of its own, which writes down its runs or the results that it gets. */
final class JobPeer {
    static final String SERVICE = "work";
    /** The content of a job that ends its worker's process. */
    static final String DEADLY = "deadly";

    static final Duration LEASE = Duration.ofSeconds(4);

    private static final Duration WORK = Duration.ofMillis(100);
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private JobPeer() {}

    /**
     * @param args the node's URL, the seed file, the room, the file to append to, and for a submitter the number of jobs. A
     *     worker ends with its standard input
     */
    public static void main(String[] args) throws IOException {
        try (UnibusClient client = UnibusClient.builder(URI.create(args[0]))
                .identity(Path.of(args[1]))
                .stateless()
                .connect()) {
            BusRoom room = client.room(new RoomId(args[2]));
            Path log = Path.of(args[3]);
            if (args.length > 4) {
                Files.createFile(readyFile(log, ProcessHandle.current().pid()));
                submit(room.jobs(), Integer.parseInt(args[4]), log);
            } else {
                room.jobs().work(ServiceOffer.named(SERVICE).concurrency(2), job -> work(job, log));
                System.in.transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    /** Returns the file that a submitter creates when it no longer depends on its first node. */
    static Path readyFile(Path log, long pid) {
        return log.resolveSibling("ready-" + pid);
    }

    private static void work(IncomingJob job, Path log) throws IOException, InterruptedException {
        String run =
                job.text() + " " + job.attempt() + " " + ProcessHandle.current().pid();
        append(log, run);
        if (job.text().equals(DEADLY)) {
            Runtime.getRuntime().halt(1);
        }
        Thread.sleep(WORK.toMillis());
        job.reply(run);
    }

    private static void submit(JobQueue queue, int count, Path log) throws IOException {
        List<JobHandle> jobs = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            String text = Integer.toString(number);
            jobs.add(queue.submit(
                    JobRequest.to(SERVICE).text(text).key(text).lease(LEASE).attempts(20)));
        }
        for (JobHandle job : jobs) {
            append(log, job.await(LIMIT).text());
        }
    }

    private static void append(Path log, String line) throws IOException {
        Files.writeString(log, line + "\n", StandardOpenOption.APPEND);
    }
}
