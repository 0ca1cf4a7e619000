package io.unibus.node.cli.call;

import io.unibus.client.CallException;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.job.IncomingJob;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

/** Gives calls and jobs to a backend, and tells the operator of those that fail. Thread-safe. */
final class BackendHandler {
    private final ServiceBackend backend;
    private final Consumer<String> operator;

    BackendHandler(ServiceBackend backend, Consumer<String> operator) {
        this.backend = backend;
        this.operator = operator;
    }

    void answer(IncomingCall call) throws IOException, InterruptedException {
        run(ServiceTask.of(call), call.output());
    }

    void work(IncomingJob job) throws IOException, InterruptedException {
        JobOutput result = new JobOutput();
        run(ServiceTask.of(job), result);
        job.reply(MessageType.BYTES, result.bytes());
    }

    private void run(ServiceTask task, OutputStream reply) throws IOException, InterruptedException {
        try {
            backend.run(task, reply);
        } catch (CallException e) {
            operator.accept(task.describe() + " has failed: " + e.getMessage()
                    + (e.getCause() == null ? "" : ": " + e.getCause()));
            throw e;
        }
    }
}
