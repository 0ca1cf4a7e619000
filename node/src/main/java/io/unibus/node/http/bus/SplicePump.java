package io.unibus.node.http.bus;

import io.undertow.util.WorkerUtils;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.xnio.StreamConnection;
import org.xnio.XnioExecutor;
import org.xnio.conduits.ConduitStreamSinkChannel;
import org.xnio.conduits.ConduitStreamSourceChannel;

/**
 * Copies one direction of a {@link Splice}. It keeps only what the sink has not taken of one read, and reads nothing
 * meanwhile, so a slow reader slows down its sender as it would without a relay. Used on one I/O thread.
 */
final class SplicePump {
    /** Limits the reads in a row, so that the other connections of the thread get their turn. */
    private static final int READS_PER_TURN = 8;

    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(SpliceBudget.LARGE_READ_BYTES));

    /** Is told how a direction ends. */
    interface Listener {
        /** Reports that nothing more can be copied: the source has ended, or the sink has failed. */
        void ended();

        /** Reports that the sink has not taken the bytes of one read in time. */
        void stalled();
    }

    private final ConduitStreamSourceChannel source;
    private final ConduitStreamSinkChannel sink;
    private final SpliceBudget budget;
    private final Duration stallLimit;
    private final Listener listener;

    private @Nullable Rest rest;
    private boolean sinkFailed;
    private boolean drained;

    /** The bytes that wait for the sink; none if TLS has taken them, and waits for the socket itself. */
    private record Rest(ByteBuffer bytes, XnioExecutor.Key deadline) {}

    SplicePump(
            StreamConnection from, StreamConnection to, SpliceBudget budget, Duration stallLimit, Listener listener) {
        this.source = from.getSourceChannel();
        this.sink = to.getSinkChannel();
        this.budget = budget;
        this.stallLimit = stallLimit;
        this.listener = listener;
    }

    /** Begins to copy, after the bytes that were read from the source before. */
    void start(ByteBuffer first) {
        source.setReadListener(readable -> copy());
        sink.setWriteListener(writable -> writeRest());
        if (forward(first)) {
            source.wakeupReads();
        }
    }

    /** Returns whether the source has ended. */
    boolean isDrained() {
        return drained;
    }

    private void copy() {
        if (rest != null || drained) { // a wake-up that was under way
            source.suspendReads();
            return;
        }
        ByteBuffer buffer = BUFFER.get();
        for (int reads = 0; reads < READS_PER_TURN; reads++) {
            int count = read(buffer.clear().limit(budget.readBytes()));
            if (count < 0) {
                end();
            }
            if (count <= 0 || !forward(buffer.flip())) {
                return;
            }
        }
        source.wakeupReads(); // TLS may hold bytes of which the socket knows nothing
    }

    private int read(ByteBuffer buffer) {
        try {
            return source.read(buffer);
        } catch (IOException e) {
            return -1;
        }
    }

    /** Writes bytes, or keeps their rest and stops reading. Returns whether more can be read. */
    private boolean forward(ByteBuffer bytes) {
        if (write(bytes)) {
            return true;
        }
        ByteBuffer kept = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
        budget.countUnwritten(kept.capacity());
        rest = new Rest(
                kept,
                WorkerUtils.executeAfter(
                        sink.getIoThread(), listener::stalled, stallLimit.toMillis(), TimeUnit.MILLISECONDS));
        source.suspendReads();
        sink.resumeWrites();
        return false;
    }

    private void writeRest() {
        if (rest == null) {
            sink.suspendWrites();
        } else if (write(rest.bytes())) {
            dropRest();
            sink.suspendWrites();
            source.wakeupReads();
        }
    }

    /**
     * Returns whether the sink has taken all bytes. After its failure they are discarded: closing a source with unread bytes
     * would reset its connection, and its peer might lose the last frames of the other direction.
     */
    private boolean write(ByteBuffer bytes) {
        if (sinkFailed) {
            return true;
        }
        try {
            while (bytes.hasRemaining()) {
                if (sink.write(bytes) == 0) {
                    return false;
                }
            }
            return sink.flush();
        } catch (IOException e) {
            sinkFailed = true;
            listener.ended();
            return true;
        }
    }

    private void end() {
        drained = true;
        source.suspendReads();
        try {
            sink.shutdownWrites();
            sink.flush(); // if the end of TLS does not fit now, closing tells the peer
        } catch (IOException e) {
            sinkFailed = true;
        }
        listener.ended();
    }

    /** Frees what waits for the sink. */
    void dropRest() {
        if (rest != null) {
            rest.deadline().remove();
            budget.countUnwritten(-rest.bytes().capacity());
            rest = null;
        }
    }
}
