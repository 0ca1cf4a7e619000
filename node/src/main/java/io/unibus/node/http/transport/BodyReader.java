package io.unibus.node.http.transport;

import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.unibus.node.http.exchange.Problem;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioExecutor;
import org.xnio.channels.StreamSourceChannel;

/**
 * Reads the body of one request on its I/O thread, within limits of size and time. Memory is allocated as bytes arrive,
 * not by the announced length, and is limited for all requests together. All methods are called on the I/O thread.
 */
public final class BodyReader {
    public static final int MAX_BODY_BYTES = 1024 * 1024;
    static final Problem BODY_TOO_LARGE =
            Problem.of(413, "body-too-large", "A request body has at most " + MAX_BODY_BYTES + " bytes.");

    private static final Problem BROKEN = Problem.of(400, "http-400", "The request body is malformed or incomplete.");
    private static final Problem NO_MEMORY =
            Problem.of(503, "busy", "This node has too many requests under way; try again.");
    /** The time limit begins anew after this many bytes, so a slow network passes, and a mere trickle does not. */
    private static final int PROGRESS_BYTES = 128 * 1024;

    /** One for each I/O thread. With the small buffers of connections, a chunk of a file would take 64 reads. */
    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(128 * 1024));

    private final HttpServerExchange exchange;
    private final HttpLimits limits;
    private final BodyBudget budget;
    private final InetAddress client;
    private final Consumer<byte[]> success;
    private final Consumer<Problem> failure;
    private byte[] body = new byte[0];
    private int held;
    private int heldAtProgress;
    private XnioExecutor.@Nullable Key deadline;
    private boolean finished;

    private BodyReader(
            HttpServerExchange exchange,
            HttpLimits limits,
            BodyBudget budget,
            Consumer<byte[]> success,
            Consumer<Problem> failure) {
        this.exchange = exchange;
        this.limits = limits;
        this.budget = budget;
        this.client = exchange.getSourceAddress().getAddress();
        this.success = success;
        this.failure = failure;
    }

    /**
     * Reads the body, then calls one of the consumers once, from where the exchange can be answered or dispatched.
     *
     * @param budget from which the body is taken until the exchange is complete
     */
    public static void read(
            HttpServerExchange exchange,
            HttpLimits limits,
            BodyBudget budget,
            Consumer<byte[]> success,
            Consumer<Problem> failure) {
        if (exchange.isRequestComplete()) {
            success.accept(new byte[0]);
        } else if (exchange.getRequestContentLength() > MAX_BODY_BYTES) {
            failure.accept(BODY_TOO_LARGE);
        } else {
            new BodyReader(exchange, limits, budget, success, failure).begin();
        }
    }

    private void begin() {
        exchange.addExchangeCompleteListener((done, proceed) -> {
            budget.release(client, held);
            proceed.proceed();
        });
        StreamSourceChannel channel = RequestDrain.channel(exchange);
        @Nullable Runnable outcome = readAvailable(channel);
        if (outcome != null) {
            outcome.run();
            return;
        }
        restartTimer(channel);
        channel.getReadSetter().set(this::readArrived);
        channel.resumeReads();
    }

    private void readArrived(StreamSourceChannel channel) {
        @Nullable Runnable outcome = finished ? null : readAvailable(channel);
        if (outcome != null) {
            finish(channel, outcome);
        } else if (!finished && held - heldAtProgress >= PROGRESS_BYTES) {
            restartTimer(channel);
        }
    }

    private void restartTimer(StreamSourceChannel channel) {
        if (deadline != null) {
            deadline.remove();
        }
        heldAtProgress = held;
        deadline = exchange.getIoThread()
                .executeAfter(() -> timeOut(channel), limits.body().toMillis(), TimeUnit.MILLISECONDS);
    }

    private void timeOut(StreamSourceChannel channel) {
        if (!finished) {
            finish(
                    channel,
                    () -> failure.accept(Problem.of(
                            408,
                            "request-timeout",
                            "The request body did not arrive within "
                                    + limits.body().toSeconds() + " s.")));
        }
    }

    private void finish(StreamSourceChannel channel, Runnable outcome) {
        finished = true;
        if (deadline != null) {
            deadline.remove();
        }
        channel.getReadSetter().set(null);
        channel.suspendReads();
        Connectors.executeRootHandler(inCall -> outcome.run(), exchange);
    }

    /** Reads the available bytes. Returns the action to take; null while the body is incomplete. */
    private @Nullable Runnable readAvailable(StreamSourceChannel channel) {
        ByteBuffer buffer = BUFFER.get();
        try {
            while (true) {
                buffer.clear();
                int count = channel.read(buffer);
                if (count == 0) {
                    return null;
                }
                if (count < 0) {
                    byte[] whole = body.length == held ? body : Arrays.copyOf(body, held);
                    body = new byte[0]; // frees the bytes, since the exchange keeps this reader
                    return () -> success.accept(whole);
                }
                if (held + count > MAX_BODY_BYTES) {
                    return () -> failure.accept(BODY_TOO_LARGE);
                }
                if (!budget.hold(client, count)) {
                    return () -> failure.accept(NO_MEMORY);
                }
                append(buffer.flip());
            }
        } catch (IOException e) {
            return () -> failure.accept(BROKEN); // counted by the metrics only, since the connection is closed
        }
    }

    private void append(ByteBuffer bytes) {
        int length = held + bytes.remaining();
        if (length > body.length) {
            long announced = exchange.getRequestContentLength();
            body = Arrays.copyOf(body, (int) Math.min(2L * length, announced < length ? MAX_BODY_BYTES : announced));
        }
        bytes.get(body, held, length - held);
        held = length;
    }
}
