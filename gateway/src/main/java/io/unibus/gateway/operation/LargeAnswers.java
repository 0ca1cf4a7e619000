package io.unibus.gateway.operation;

import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.session.Outlet;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Lets the answers with the values of large steps take turns, since the heap holds only a few of them. */
final class LargeAnswers {
    /** The time for which a program that does not read its answer holds up the others. */
    private static final Duration READ_TIME = Duration.ofSeconds(2);

    private LargeAnswers() {}

    /** Answers a request with work on this thread, which loads a value of this size. The work may answer by itself. */
    static void answer(OpenRequest request, long bytes, Callable<JsonMap> work) {
        AtomicReference<Runnable> release = new AtomicReference<>(() -> {});
        try {
            FileOperations.answer(request, Optional.empty(), () -> {
                release.set(awaitTurn(request, bytes));
                return work.call();
            });
        } finally {
            var unused = writtenOrLate(request.session().outlet()).thenRun(release.get());
        }
    }

    /** Passes the turn on while the program does not read, so that its answers do not pile up. */
    private static Runnable awaitTurn(OpenRequest request, long bytes) throws InterruptedException, ExecutionException {
        Outlet outlet = request.session().outlet();
        while (true) {
            Runnable release = request.gateway().limits().awaitLargeAnswer(bytes);
            if (!outlet.isCongested()) {
                return release;
            }
            release.run();
            writtenOrLate(outlet).get();
        }
    }

    private static CompletableFuture<Boolean> writtenOrLate(Outlet outlet) {
        return outlet.written().copy().completeOnTimeout(false, READ_TIME.toMillis(), TimeUnit.MILLISECONDS);
    }
}
