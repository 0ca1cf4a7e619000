package io.unibus.cluster.faults;

import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobQueue;
import io.unibus.cluster.Await;
import io.unibus.cluster.PeerWorkload;
import io.unibus.cluster.Retries;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** The process of a {@link FaultyWorker}. It prints each step that it runs, and ends with its standard input. */
final class StepWorker {
    /** Runs three steps of one name, with a hold, a sleep and a failure between them. */
    static final String MAIL = "mail";

    static final String TICK = "tick";

    static final String FAIL = "fail";

    private static final Duration HOLD_LIMIT = Duration.ofMinutes(5);

    private StepWorker() {}

    /** @param args the node's URL, its authority's file, the seed file, the room, and the file whose presence holds up mails */
    public static void main(String[] args) throws IOException {
        try (UnibusClient client = UnibusClient.builder(URI.create(args[0]))
                .trust(Path.of(args[1]))
                .identity(Path.of(args[2]))
                .waitForNode(PeerWorkload.LIMIT) // it starts just after a fault, and nothing would start it again
                .listener(new ClientListener() {
                    @Override
                    public void onConnected(String server) {
                        System.out.println("connected " + server);
                    }
                })
                .connect()) {
            JobQueue queue = Retries.value(
                    "the queue to open", () -> client.room(new RoomId(args[3])).jobs());
            queue.work(MAIL, job -> mail(job, Path.of(args[4])));
            queue.work(TICK, job -> System.out.println(TICK));
            queue.work(FAIL, job -> {
                throw new IOException("this job always fails");
            });
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static void mail(IncomingJob job, Path hold) throws Exception {
        String first = send(job, 1);
        awaitRemoval(hold, job.text());
        if (job.attempt() == 1 && job.text().endsWith(FAIL)) {
            throw new IOException("the first attempt fails");
        }
        job.sleep("pause", Duration.ofSeconds(1));
        job.reply(first + send(job, 2) + send(job, 3));
    }

    /** Waits until a file is gone, and says if the clock jumps meanwhile. */
    private static void awaitRemoval(Path hold, String text) {
        Instant begin = Instant.now();
        System.out.println("holding " + text);
        Await.until("the end of the hold", HOLD_LIMIT, () -> {
            if (Duration.between(begin, Instant.now()).toDays() != 0) {
                System.out.println("jump during " + text);
            }
            return !Files.exists(hold);
        });
    }

    private static String send(IncomingJob job, int number) throws Exception {
        return job.step("send", () -> {
            System.out.println("sent " + job.text() + " " + number);
            return Integer.toString(number);
        });
    }
}
