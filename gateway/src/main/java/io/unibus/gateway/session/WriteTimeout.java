package io.unibus.gateway.session;

import io.unibus.client.internal.relay.WriteGate;
import io.unibus.gateway.view.GatewayException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The time-out of one submission. It counts from the arrival of the request, and so bounds all that this waits for. Thread-safe. */
final class WriteTimeout {
    private final WriteGate gate = new WriteGate();

    /** Completes with true when the time is over, and with false when it is no longer needed. */
    private final CompletableFuture<Boolean> timer = new CompletableFuture<>();

    void start(Duration limit, Executor threads, Consumer<GatewayException> abort) {
        var unused = timer.completeOnTimeout(true, limit.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(isOver -> {
                    if (isOver) {
                        GatewayException late = GatewayException.of(gate.expire());
                        threads.execute(() -> abort.accept(late));
                    }
                });
    }

    /** Makes the call that writes. */
    <T> T guard(Supplier<T> call) {
        T result = gate.guard(call);
        timer.complete(false);
        return result;
    }

    /** Lets nothing further be sent, and returns the error of the request with a code that says whether anything was. */
    GatewayException end(GatewayException error) {
        timer.complete(false);
        boolean wasSent = gate.close();
        if (!error.code().equals("unreachable")) {
            return error;
        }
        // A list that has stopped by itself names the jobs that were stored.
        return error.ofSubmission(wasSent && error.details().get("accepted").isEmpty());
    }
}
