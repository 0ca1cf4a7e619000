package io.unibus.client.internal.http;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the body of one answer in memory, and fails when it exceeds a limit of size or time. The HTTP client calls
 * it from one thread at a time.
 */
public final class BoundedBody implements HttpResponse.BodySubscriber<byte[]> {
    /** Enough for a list of 50,000 members. */
    public static final int MAX_BYTES = 8 << 20;

    /** The time limit begins anew after this many bytes, so a slow network passes, and a mere trickle does not. */
    static final int PROGRESS_BYTES = 32 << 10;

    private final CompletableFuture<byte[]> body = new CompletableFuture<>();
    private final Duration limit;
    private final long begunAt = System.nanoTime();
    private ByteBuffer received;
    private volatile Flow.@Nullable Subscription subscription;
    private CompletableFuture<Boolean> progress = new CompletableFuture<>();
    private int sizeAtProgress;

    private BoundedBody(Duration limit, long announced) {
        this.received = ByteBuffer.allocate((int) Math.max(0, Math.min(announced, MAX_BYTES / 8)));
        this.limit = limit;
    }

    /** @param limit the time without progress after which the body fails with an {@link HttpTimeoutException} */
    public static HttpResponse.BodyHandler<byte[]> handler(Duration limit) {
        return response -> new BoundedBody(
                limit, response.headers().firstValueAsLong("Content-Length").orElse(0));
    }

    @Override
    public CompletionStage<byte[]> getBody() {
        return body;
    }

    @Override
    public void onSubscribe(Flow.Subscription newSubscription) {
        this.subscription = newSubscription;
        restartTimer();
        newSubscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        SlowDownloads.partArrived(Duration.ofNanos(System.nanoTime() - begunAt));
        for (ByteBuffer buffer : buffers) {
            if (received.position() + buffer.remaining() > MAX_BYTES) {
                closeConnection();
                body.completeExceptionally(new IOException("the answer is longer than " + MAX_BYTES + " bytes"));
                return;
            }
            if (buffer.remaining() > received.remaining()) {
                received = ByteBuffer.allocate(Math.min(MAX_BYTES, 2 * received.position() + buffer.remaining()))
                        .put(received.flip());
            }
            received.put(buffer);
        }
        if (received.position() - sizeAtProgress >= PROGRESS_BYTES) {
            restartTimer();
        }
    }

    private void restartTimer() {
        progress.complete(true);
        sizeAtProgress = received.position();
        progress = new CompletableFuture<Boolean>().completeOnTimeout(false, limit.toNanos(), TimeUnit.NANOSECONDS);
        var unused = progress.thenAccept(isInTime -> {
            if (!isInTime && body.completeExceptionally(new HttpTimeoutException("no whole body in time"))) {
                closeConnection();
            }
        });
    }

    private void closeConnection() {
        Flow.Subscription current = subscription;
        if (current != null) {
            current.cancel();
        }
    }

    @Override
    public void onError(Throwable cause) {
        progress.complete(true);
        body.completeExceptionally(cause);
    }

    @Override
    public void onComplete() {
        progress.complete(true);
        body.complete(
                received.hasRemaining() ? Arrays.copyOf(received.array(), received.position()) : received.array());
    }
}
