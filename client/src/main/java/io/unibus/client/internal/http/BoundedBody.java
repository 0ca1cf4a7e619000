package io.unibus.client.internal.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Collects the body of one answer in memory, and fails when it exceeds a limit of size or time. The HTTP client calls
 * it from one thread at a time.
 */
public final class BoundedBody implements HttpResponse.BodySubscriber<byte[]> {
    /** Enough for a list of 50,000 members. */
    public static final int MAX_BYTES = 8 << 20;

    private final CompletableFuture<byte[]> body = new CompletableFuture<>();
    private final CompletionStage<byte[]> bodyInTime;
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private volatile Flow.@Nullable Subscription subscription;

    private BoundedBody(long nanos) {
        this.bodyInTime = body.orTimeout(Math.max(0, nanos), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(failure -> failure instanceof TimeoutException ? tooLate() : body);
    }

    /** @param limit the time from now until the body is complete; then it fails with an {@link HttpTimeoutException} */
    public static HttpResponse.BodyHandler<byte[]> handler(Duration limit) {
        long begun = System.nanoTime();
        return response -> new BoundedBody(limit.toNanos() - (System.nanoTime() - begun));
    }

    @Override
    public CompletionStage<byte[]> getBody() {
        return bodyInTime;
    }

    @Override
    public void onSubscribe(Flow.Subscription newSubscription) {
        this.subscription = newSubscription;
        newSubscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        for (ByteBuffer buffer : buffers) {
            if (received.size() + buffer.remaining() > MAX_BYTES) {
                closeConnection();
                body.completeExceptionally(new IOException("the answer is longer than " + MAX_BYTES + " bytes"));
                return;
            }
            byte[] bytes = new byte[buffer.remaining()];
            buffer.get(bytes);
            received.writeBytes(bytes);
        }
    }

    private CompletableFuture<byte[]> tooLate() {
        closeConnection();
        return CompletableFuture.failedFuture(new HttpTimeoutException("no whole body in time"));
    }

    private void closeConnection() {
        Flow.Subscription current = subscription;
        if (current != null) {
            current.cancel();
        }
    }

    @Override
    public void onError(Throwable cause) {
        body.completeExceptionally(cause);
    }

    @Override
    public void onComplete() {
        body.complete(received.toByteArray());
    }
}
