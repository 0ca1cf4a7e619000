import io.unibus.client.CallException;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lets workers summarize files, and survives their deaths and its own. Arguments: a node's URL, a seed, a queue, the files. */
public final class Orchestrator {
    private Orchestrator() {}

    public static void main(String[] args) throws IOException {
        try (UnibusClient bus = UnibusClient.connect(URI.create(args[0]), Path.of(args[1]))) {
            JobQueue queue = bus.room(args[2]).jobs();
            Map<String, JobHandle> jobs = new LinkedHashMap<>();
            for (String file : List.of(args).subList(3, args.length)) {
                JobRequest request = JobRequest.to("summarize").text(Files.readString(Path.of(file)));
                jobs.put(file, queue.submit(request.key(file))); // after a restart, the key finds the first job
            }
            jobs.forEach((file, job) -> {
                try {
                    System.out.println(file + ": " + job.await(Duration.ofHours(1)).text());
                } catch (CallException e) {
                    System.out.println(file + " has no summary (" + e.code() + "): " + e.getMessage());
                }
            });
        }
    }
}
