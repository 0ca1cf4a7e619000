package io.unibus.gateway.stdio;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.Outlet;
import io.unibus.gateway.session.WriteProgress;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Turns what a session says into lines, and writes them on a thread of its own: those that wait, together. Thread-safe. */
final class LineOutlet implements Outlet {
    private static final int BUFFER_BYTES = 64 * 1024;

    /** The size of waiting lines from which items and new work wait. */
    private static final long CONGESTED_BYTES = 8L << 20;

    /** The number of waiting lines from which no request is read. Only a program that writes and never reads gets there. */
    private static final int MOST_LINES = 100_000;

    private static final JsonMap ENVELOPE = Json.object().with("jsonrpc", "2.0");

    private final OutputStream output;
    private final ArrayDeque<byte[]> lines = new ArrayDeque<>();
    private final WriteProgress progress = new WriteProgress();
    private volatile long waitingBytes;
    private boolean isFinished;
    private boolean hasStopped;

    LineOutlet(OutputStream output) {
        this.output = new BufferedOutputStream(output, BUFFER_BYTES);
    }

    @Override
    public void open(Json stream) {
        tell("open", Json.object().with("stream", stream));
    }

    @Override
    public void item(Json stream, long seq, JsonMap value) {
        tell("item", Json.object().with("stream", stream).with("seq", seq).with("value", value));
    }

    @Override
    public void end(Json stream) {
        tell("end", Json.object().with("stream", stream));
    }

    @Override
    public void cancelled(Json stream, GatewayException error) {
        tell("cancelled", Json.object().with("stream", stream).with("error", error.toJson()));
    }

    private void tell(String method, JsonMap params) {
        add(ENVELOPE.with("method", method).with("params", params).toBytes());
    }

    @Override
    public void result(Json id, JsonMap result) {
        byte[] line = ENVELOPE.with("id", id).with("result", result).toBytes();
        if (line.length > Content.LINE_BYTES) {
            error(
                    id,
                    new GatewayException(
                            "too-large", "the result has " + line.length + " bytes, more than a line may have"));
        } else {
            add(line);
        }
    }

    @Override
    public void error(Json id, GatewayException error) {
        add(ENVELOPE.with("id", id).with("error", error.toJson()).toBytes());
    }

    @Override
    public CompletableFuture<Boolean> written() {
        return progress.written();
    }

    @Override
    public boolean isCongested() {
        return waitingBytes > CONGESTED_BYTES;
    }

    private synchronized void add(byte[] line) {
        if (!hasStopped) {
            progress.queued();
            lines.add(line);
            waitingBytes = waitingBytes + line.length;
            notifyAll();
        }
    }

    /** Waits while so many lines wait that further requests would fill the memory with their refusals. */
    synchronized void awaitFewLines() throws InterruptedException {
        while (lines.size() > MOST_LINES) {
            wait();
        }
    }

    /**
     * Writes lines until all are written after {@link #finish}.
     *
     * @param onSpace called without a lock when a congestion is over
     */
    void write(Runnable onSpace) throws IOException, InterruptedException {
        try {
            for (Optional<byte[]> line = take(); line.isPresent(); line = take()) {
                output.write(line.get());
                progress.wrote();
                output.write('\n');
                if (endsCongestion(line.get())) {
                    onSpace.run();
                }
                if (isEmpty()) {
                    output.flush();
                }
            }
        } finally {
            stop();
        }
    }

    private synchronized Optional<byte[]> take() throws InterruptedException {
        while (lines.isEmpty() && !isFinished) {
            wait();
        }
        if (lines.size() > MOST_LINES) {
            notifyAll();
        }
        return Optional.ofNullable(lines.poll());
    }

    private synchronized boolean endsCongestion(byte[] written) {
        boolean wasCongested = isCongested();
        waitingBytes = waitingBytes - written.length;
        return wasCongested && !isCongested();
    }

    private synchronized boolean isEmpty() {
        return lines.isEmpty();
    }

    private synchronized void stop() {
        hasStopped = true;
        progress.stop();
        lines.clear();
        waitingBytes = 0;
        notifyAll();
    }

    /** Lets {@link #write} return once nothing waits. */
    synchronized void finish() {
        isFinished = true;
        notifyAll();
    }
}
