package io.unibus.client.internal.run;

import io.unibus.client.job.IncomingJob;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The state of one run. Each part uses only those before it. Guarded by its {@link RunOrder}. */
record RunParts(
        RunPast past,
        OpenOperations open,
        RunEvents events,
        RunPace pace,
        RunNet net,
        RunReplay replay,
        RunErrors errors,
        RunRequests requests) {
    /**
     * Creates them on the handler's thread.
     *
     * @param order runs a task with the lock, and then applies the rules
     */
    static RunParts create(IncomingJob job, RunHost host, Executor order, Consumer<RuntimeException> failRun) {
        RunPast past = new RunPast();
        OpenOperations open = new OpenOperations();
        RunEvents events = new RunEvents(host, past, open);
        RunPace pace = new RunPace(host.threads(), events, open, () -> order.execute(() -> {}));
        RunNet net = new RunNet(past, open, events, pace, host.mayDiverge());
        RunReplay replay = new RunReplay(past, open, events, pace, net);
        return new RunParts(
                past,
                open,
                events,
                pace,
                net,
                replay,
                new RunErrors(past, open, events, replay, net),
                new RunRequests(job, host, open, events, order, failRun));
    }
}
