package io.unibus.gateway.stdio;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.JsonRpc;
import io.unibus.gateway.session.QueuedOutlet;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;

/** Turns what a session says into lines, and writes them on a thread of its own: those that wait, together. Thread-safe. */
final class LineOutlet extends QueuedOutlet<byte[]> {
    private static final int BUFFER_BYTES = 64 * 1024;

    /** The size of waiting lines from which items and new work wait. */
    private static final long CONGESTED_BYTES = 8L << 20;

    /** The number of waiting lines from which no request is read. Only a program that writes and never reads gets there. */
    private static final int MAX_LINES = 100_000;

    private static final Duration IDLE_WAIT = Duration.ofMinutes(1);

    private final OutputStream output;
    private final boolean mayNamePaths;

    LineOutlet(OutputStream output, boolean mayNamePaths) {
        super(CONGESTED_BYTES, CONGESTED_BYTES);
        this.mayNamePaths = mayNamePaths;
        this.output = new BufferedOutputStream(output, BUFFER_BYTES);
    }

    @Override
    public boolean mayNamePaths() {
        return mayNamePaths;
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
        add(JsonRpc.notification(method).with("params", params).toBytes());
    }

    @Override
    public void result(Json id, JsonMap result) {
        byte[] line = JsonRpc.result(id, result).toBytes();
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
        add(JsonRpc.error(Optional.of(id), error.toJson()).toBytes());
    }

    private void add(byte[] line) {
        add(line, line.length);
    }

    /** Waits while so many lines wait that further requests would fill the memory with their refusals. */
    void awaitFewLines() throws InterruptedException {
        awaitAtMost(MAX_LINES);
    }

    /**
     * Writes lines until all are written after {@link #finish}.
     *
     * @param onSpace called without a lock when a congestion is over
     */
    void write(Runnable onSpace) throws IOException, InterruptedException {
        try {
            boolean isFinished = false;
            while (!isFinished) {
                for (var line = next(IDLE_WAIT, onSpace); line.isPresent(); line = next(Duration.ZERO, onSpace)) {
                    if (line.get().length == 0) {
                        isFinished = true;
                    } else {
                        output.write(line.get());
                        output.write('\n');
                    }
                }
                output.flush();
            }
        } finally {
            stop();
        }
    }

    /** Lets {@link #write} return once nothing waits. */
    void finish() {
        add(new byte[0]);
    }
}
