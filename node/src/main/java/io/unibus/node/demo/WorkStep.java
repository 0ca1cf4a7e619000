package io.unibus.node.demo;

import static io.unibus.node.demo.StepFailedException.require;

import io.unibus.client.BusRoom;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** The step of the demo with a streamed answer, and a job that outlives its worker. */
final class WorkStep {
    /** Includes the start of a Java machine. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final String QUESTION = "Which soup?";
    private static final List<String> ANSWER = List.of("Pumpkin,", "with", "ginger.");
    private static final String COOK = "cook";

    private final DemoScreen screen;
    private final DemoPeer alice;
    private final DemoPeer bob;
    private final DemoPeer carol;

    WorkStep(DemoScreen screen, DemoPeer alice, DemoPeer bob, DemoPeer carol) {
        this.screen = screen;
        this.alice = alice;
        this.bob = bob;
        this.carol = carol;
    }

    void run(URI node, BusRoom room) throws IOException, InterruptedException {
        screen.step("Alice calls a service of Carol, and submits a job whose worker dies.");
        BusRoom queue = alice.client()
                .createRoom(
                        Optional.empty(),
                        RoomPolicy.DEFAULT.withQueue(
                                new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES)));
        queue.invite(bob.endpoint(), bob.name());
        queue.invite(carol.endpoint(), carol.name());
        JobHandle job = queue.jobs().submit(JobRequest.to(COOK).text("soup").lease(LEASE));
        try (DoomedWorker worker = DoomedWorker.start(node, carol.seedFile(), queue.id(), COOK)) {
            stream(room);
            awaitTaken(job, worker);
        }
        screen.say("In a queue, a process of Carol takes the job \"cook soup\", and is killed.");
        finish(job, bob.client().room(queue.id()));
    }

    /** Shows that the parts arrive one by one: Carol sends the next only when Alice has read the last. */
    private void stream(BusRoom room) throws InterruptedException {
        Semaphore read = new Semaphore(0);
        ServiceHandle service = carol.awaitRoom(LIMIT).serve("ask", call -> {
            for (String word : ANSWER) {
                call.send(word);
                read.acquire();
            }
        });
        List<String> parts = new ArrayList<>();
        try (service;
                OutgoingCall call =
                        room.stream(CallRequest.to("ask").text(QUESTION).timeout(LIMIT))) {
            for (CallPart part : call) {
                parts.add(part.text());
                read.release();
            }
        }
        require(parts.equals(ANSWER), "Alice has read another answer than Carol gave");
        screen.say("She asks \"" + QUESTION + "\", and reads the answer while Carol writes it: ["
                + String.join("] [", parts) + "] Not even Bob has the key of this call.");
    }

    private static void awaitTaken(JobHandle job, DoomedWorker worker) throws InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (job.info().state() != JobInfo.State.RUNNING) {
            require(worker.isAlive() && System.nanoTime() - deadline < 0, "the process of Carol has not taken the job");
            Thread.sleep(POLL.toMillis());
        }
    }

    private void finish(JobHandle job, BusRoom queueOfBob) {
        ServiceHandle cook = queueOfBob.jobs().work(COOK, taken -> taken.reply("The " + taken.text() + " is ready."));
        try (cook) {
            JobResult result = job.await(LIMIT);
            require(result.worker().equals(bob.endpoint()) && result.attempt() > 1, "Bob has not taken over the job");
            screen.say("After its lease of " + LEASE.toSeconds()
                    + " s, Bob takes over. Alice gets one result, from attempt " + result.attempt() + ": \""
                    + result.text() + "\"");
        }
    }
}
