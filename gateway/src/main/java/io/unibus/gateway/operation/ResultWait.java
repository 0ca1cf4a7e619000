package io.unibus.gateway.operation;

import io.unibus.client.CallException;
import io.unibus.client.job.JobResult;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JobViews;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The method that waits for the result of a job. */
final class ResultWait {
    /** The time that the search for a job gets even with a shorter time-out, so that a quick poll can succeed. */
    private static final long MIN_SEARCH_MILLIS = 2000;

    /** The time for which a download goes on after a time-out, for the program's next wait. */
    private static final long LINGER_SECONDS = 30;

    private ResultWait() {}

    /** Starts the time-out, so that neither earlier waits nor an outage delay it. */
    static void arrive(OpenRequest request, JsonMap params) {
        timeoutMillis(params).ifPresent(millis -> expire(request, Math.max(millis, MIN_SEARCH_MILLIS)));
    }

    static void await(OpenRequest request, JsonMap params) {
        boolean takesFiles = JobParams.takesFiles(params);
        CompletableFuture<JobResult> result =
                JobOperations.find(request, params).result();
        CompletableFuture<JobResult> answer = result.copy();
        request.answerWith(answer, done -> JobViews.result(done, takesFiles));
        request.onCutShort(() -> {
            answer.completeExceptionally(new GatewayException("cancelled", "the request has ended"));
            result.orTimeout(request.isCancelled() ? 0 : LINGER_SECONDS, TimeUnit.SECONDS);
        });
        timeoutMillis(params).filter(millis -> millis < MIN_SEARCH_MILLIS).ifPresent(millis -> expire(request, millis));
    }

    private static Optional<Long> timeoutMillis(JsonMap params) {
        return Params.duration(params, "timeout_ms").map(Duration::toMillis).filter(millis -> millis > 0);
    }

    private static void expire(OpenRequest request, long millis) {
        CompletableFuture<Boolean> timer =
                new CompletableFuture<Boolean>().completeOnTimeout(true, millis, TimeUnit.MILLISECONDS);
        request.onEnd(() -> timer.complete(false));
        var unused = timer.thenAccept(isOver -> {
            if (isOver) {
                request.fail(GatewayException.of(new CallException(
                        CallException.DEADLINE, "the job has no result yet, and goes on: wait again")));
            }
        });
    }
}
