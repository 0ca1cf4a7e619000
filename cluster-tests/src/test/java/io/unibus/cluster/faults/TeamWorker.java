package io.unibus.cluster.faults;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.StepAction;
import io.unibus.client.job.StepOption;
import io.unibus.cluster.Retries;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A worker for all services of a team in a process of its own. It writes down each {@link TeamEvent}. */
final class TeamWorker {
    static final String MAIL = "mail";
    static final String INDEX = "index";
    static final String REPORT = "report";
    static final String CHARGE = "charge";

    /** A saga. One whose content begins with {@link #FAILING} fails after its steps, and one with {@link #WAITING} sleeps before the last. */
    static final String ORDER = "order";

    /** Its content is the size of its result. */
    static final String RENDER = "render";

    static final String FAILING = "failing";
    static final String WAITING = "waiting";
    static final String SOLD_OUT = "sold-out";
    static final String READY = "connected";
    static final List<String> STEPS = List.of("reserve", "pay", "pack");

    /** The mails of one tenant that may run at once. A single worker has slots for more. */
    static final int TENANT_LIMIT = 2;

    private static final Duration WORK = Duration.ofMillis(200);

    private final Path events;

    private TeamWorker(Path events) {
        this.events = events;
    }

    /**
     * Connects, opens the queue at the first byte of its standard input, and ends with that input.
     *
     * @param args the seed file, the room, the file of the events, and the URLs of the nodes
     */
    public static void main(String[] args) throws IOException {
        try (UnibusClient client = UnibusClient.builder(URI.create(args[3]))
                .alsoAsk(Stream.of(args).skip(4).map(URI::create).toArray(URI[]::new))
                .identity(Path.of(args[0]))
                .stateless()
                .waitForNode(Duration.ofMinutes(1))
                .connect()) {
            BusRoom room = Retries.value("the room", () -> client.room(new RoomId(args[1])));
            System.out.println(READY);
            if (System.in.read() >= 0) {
                new TeamWorker(Path.of(args[2])).serve(room.jobs());
                System.in.transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    static String resultOf(String content) {
        return "done " + content;
    }

    private void serve(JobQueue queue) {
        queue.work(ServiceOffer.named(MAIL).tenantConcurrency(TENANT_LIMIT), this::echo);
        List.of(INDEX, REPORT, CHARGE).forEach(service -> queue.work(service, this::echo));
        queue.work(ORDER, this::order);
        queue.work(RENDER, job -> job.reply(MessageType.BYTES, new byte[Integer.parseInt(job.text())]));
    }

    private void echo(IncomingJob job) throws IOException, InterruptedException {
        perform(job, TeamEvent.BEGIN);
        note(job, TeamEvent.END);
        job.reply(resultOf(job.text()));
    }

    private void order(IncomingJob job) throws Exception {
        for (String step : STEPS) {
            if (step.equals(STEPS.get(STEPS.size() - 1)) && job.text().startsWith(WAITING)) {
                job.sleep("delivery", Duration.ofDays(1));
            }
            StepAction forward = () -> perform(job, "+" + step);
            StepAction back = () -> perform(job, "-" + step);
            job.voidStep(step, StepOption.undo(back), forward);
        }
        if (job.text().startsWith(FAILING)) {
            throw JobFailureException.permanent(SOLD_OUT, "Nothing is left.");
        }
        job.reply(resultOf(job.text()));
    }

    private void perform(IncomingJob job, String action) throws IOException, InterruptedException {
        note(job, action);
        Thread.sleep(WORK.toMillis());
    }

    private void note(IncomingJob job, String action) throws IOException {
        String label = job.text().lines().findFirst().orElseThrow();
        long pid = ProcessHandle.current().pid();
        new TeamEvent(job.service(), job.id(), job.attempt(), pid, label, action).appendTo(events);
    }
}
