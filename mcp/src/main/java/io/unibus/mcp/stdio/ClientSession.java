package io.unibus.mcp.stdio;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.call.OutgoingCall;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.LineStream;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.mcp.Envelope;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The client's end of one call to one process of a server. When the call ends, it fails the requests that are open. Thread-safe. */
final class ClientSession implements AutoCloseable {
    static final Duration HEARTBEAT = Duration.ofSeconds(2);
    static final String UNREACHABLE = "unreachable";

    /** Includes the start of a server, which may first download itself. */
    private static final Duration HANDSHAKE_LIMIT = Duration.ofSeconds(60);

    /** The time in which the open requests of a cancelled call get their errors. */
    private static final Duration LAST_ERRORS = Duration.ofSeconds(5);

    /** Takes what a session has for the client, on the session's thread. */
    interface Receiver {
        void receive(ClientSession session, RpcLine line);

        void lost(List<Json> openRequests, CallException reason);
    }

    private record RepeatedRequest(Json id, CompletableFuture<RpcLine> response) {}

    private final OutgoingCall call;
    private final Receiver receiver;
    private final CountDownLatch sendingEnded = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);

    @GuardedBy("this")
    private final Set<Json> openRequests = new LinkedHashSet<>();

    @GuardedBy("this")
    private Optional<RepeatedRequest> repeated = Optional.empty();

    @GuardedBy("this")
    private Optional<CallException> loss = Optional.empty();

    ClientSession(OutgoingCall call, Receiver receiver) {
        this.call = call;
        this.receiver = receiver;
    }

    /**
     * Waits until a worker has started the server, and begins to relay.
     *
     * @throws CallException when none has within the limit; no message was sent then
     */
    void start(Duration limit) {
        CompletableFuture<Boolean> isLate =
                new CompletableFuture<Boolean>().completeOnTimeout(true, limit.toMillis(), TimeUnit.MILLISECONDS);
        var unused = isLate.thenAccept(late -> {
            if (late) {
                call.cancel();
            }
        });
        try {
            if (call.input().read() != '\n') {
                throw new CallException(CallException.FAILED, "the service is not that of `unibus mcp expose`");
            }
        } catch (IOException e) {
            throw isLate.getNow(false)
                    ? new CallException(
                            UNREACHABLE,
                            "the MCP server has not answered in time: check the network and `unibus who`, or raise --wait")
                    : failureOf(e);
        } finally {
            isLate.complete(false);
        }
        DaemonThreads.start("mcp-to-client", this::receive);
        DaemonThreads.start("mcp-heartbeat", this::beat);
    }

    /** Sends a message, waiting while the server is behind. Returns false, and sends nothing, if the session has ended. */
    boolean send(RpcLine line) {
        Envelope envelope = line.envelope();
        synchronized (this) {
            if (loss.isPresent()) {
                return false;
            }
            if (envelope.isRequest()) {
                openRequests.add(envelope.id());
            } else if (envelope.isCancellation()) {
                openRequests.remove(envelope.requestId());
            }
        }
        write(line.bytes());
        return true;
    }

    /** Sends a line that awaits no response. */
    void write(byte[] line) {
        try {
            call.send(MessageType.BYTES, line);
        } catch (CallException | IllegalStateException e) {
            // The call has ended, which the receiving thread reports after all that came before, or the server's input
            // has.
        }
    }

    /**
     * Sends a request that the client has already had a response to, and returns the new one, which the client does not see.
     *
     * @throws CallException when there is none
     */
    RpcLine repeat(RpcLine request) throws InterruptedException {
        CompletableFuture<RpcLine> response = new CompletableFuture<>();
        synchronized (this) {
            loss.ifPresent(response::completeExceptionally);
            repeated = Optional.of(new RepeatedRequest(request.envelope().id(), response));
        }
        write(request.bytes());
        try {
            return response.get(HANDSHAKE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw reason();
        } catch (TimeoutException e) {
            throw new CallException(CallException.DEADLINE, "the new MCP server does not answer the handshake");
        }
    }

    /** Returns why the session has ended, which it must have. */
    synchronized CallException reason() {
        return loss.orElseThrow();
    }

    /** Ends the server's input, and waits for its last messages. */
    void finish() throws InterruptedException {
        sendingEnded.countDown();
        if (!ended.await(ServerSession.EXIT_TIME.plusSeconds(5).toMillis(), TimeUnit.MILLISECONDS)) {
            close();
            ended.await(LAST_ERRORS.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void beat() {
        try {
            while (!sendingEnded.await(HEARTBEAT.toMillis(), TimeUnit.MILLISECONDS)) {
                call.send("\n");
            }
            call.finish();
        } catch (CallException e) {
            // The receiving thread gets the same.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void receive() {
        CallException failure = new CallException(CallException.FAILED, "the server has ended");
        try {
            LineStream lines = new LineStream(call.input());
            while (lines.nextLine()) {
                RpcLine line = RpcLine.read(lines);
                if (!line.envelope().isResponse() || settle(line)) {
                    receiver.receive(this, line);
                }
            }
        } catch (IOException e) {
            failure = failureOf(e);
        } finally {
            end(failure);
        }
    }

    /** Closes the request of a response, and returns whether the response is for the client. */
    private synchronized boolean settle(RpcLine response) {
        Json id = response.envelope().id();
        if (repeated.isPresent() && repeated.get().id().equals(id)) {
            repeated.get().response().complete(response);
            repeated = Optional.empty();
            return false;
        }
        openRequests.remove(id);
        return true;
    }

    private void end(CallException failure) {
        String why = failure.code().equals(CallException.CANCELLED)
                ? "one of the two ends was stopped"
                : failure.getMessage();
        CallException reason = new CallException(
                failure.code(), "lost the MCP server, whose log is that of `unibus mcp expose`: " + why);
        List<Json> open;
        synchronized (this) {
            loss = Optional.of(reason);
            repeated.ifPresent(request -> request.response().completeExceptionally(reason));
            open = List.copyOf(openRequests);
        }
        close();
        receiver.lost(open, reason);
        ended.countDown();
    }

    private static CallException failureOf(IOException e) {
        return e.getCause() instanceof CallException failure
                ? failure
                : new CallException(CallException.FAILED, e.toString());
    }

    @Override
    public void close() {
        call.cancel();
        sendingEnded.countDown();
    }
}
