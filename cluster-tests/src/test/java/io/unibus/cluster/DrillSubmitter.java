package io.unibus.cluster;

import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** The submitter of a drill. It uses the default profile, and only the API of the last release. */
final class DrillSubmitter {
    private static final long PAUSE_MILLIS = 250;
    private static final Duration LEASE = Duration.ofSeconds(45);

    private DrillSubmitter() {}

    /**
     * Submits numbered jobs, each until it is confirmed. Input ends the program after the next confirmation.
     *
     * @param args the queue, the service, the number of the first job, and the file that gets the id of each confirmed job
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        try (UnibusClient client = UnibusClient.connect()) {
            JobQueue queue = client.room(args[0]).jobs();
            for (int number = Integer.parseInt(args[2]); System.in.available() == 0; number++) {
                String text = Integer.toString(number);
                String id = submit(
                        queue, JobRequest.to(args[1]).text(text).key(text).lease(LEASE));
                Files.writeString(Path.of(args[3]), id + "\n", StandardOpenOption.APPEND);
            }
        }
    }

    private static String submit(JobQueue queue, JobRequest request) throws InterruptedException {
        while (true) {
            Thread.sleep(PAUSE_MILLIS);
            try {
                return queue.submit(request).id();
            } catch (RuntimeException e) {
                System.out.println("not confirmed: " + e);
            }
        }
    }
}
