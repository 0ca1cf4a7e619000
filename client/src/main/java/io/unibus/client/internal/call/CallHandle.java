package io.unibus.client.internal.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.ClientClosedException;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.CallStream;
import io.unibus.client.internal.presence.CallLock;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.CallMessage;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A side of a call for the threads of the program, which it blocks without the lock. */
abstract class CallHandle implements CallStream {
    private static final int OUTPUT_BUFFER_BYTES = 64 * 1024;
    /** A wait looks again after this time. The side's timers end it earlier. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

    final CallLock lock;
    final PresenceClock clock;
    final Runnable flush;

    private final CallSide side;
    /** Held while a part of the program is sent in pieces, which must not mix with those of another. */
    private final Object sending = new Object();

    @GuardedBy("sending")
    private @Nullable OutputStream output;

    private @Nullable InputStream input;
    private @Nullable CallPart whole;
    private boolean hasReadHalfClose;

    /** @param flush sends what is due; called without the lock */
    CallHandle(CallSide side, Runnable flush) {
        this.clock = side.clock;
        this.lock = clock.lock();
        this.side = side;
        this.flush = flush;
    }

    /** Handles that the program has closed {@link #output}. */
    void outputClosed() {}

    @Override
    public final void send(MessageType type, byte[] bytes) {
        send(type, bytes, true);
    }

    /** @param isUrgent false to leave the last piece for the side's next frame */
    final void send(MessageType type, byte[] bytes, boolean isUrgent) {
        synchronized (sending) {
            flushOutput();
            sendPieces(type, ByteBuffer.wrap(bytes), true, isUrgent);
        }
    }

    /** Sends the first bytes of an array as a part of a stream of bytes. */
    final void sendFirst(byte[] bytes, int length) {
        synchronized (sending) {
            sendPieces(MessageType.BYTES, ByteBuffer.wrap(bytes, 0, length), false, true);
        }
    }

    private void sendPieces(MessageType type, ByteBuffer bytes, boolean isOnePart, boolean isUrgent) {
        List<ByteBuffer> pieces = CallOutflow.pieces(bytes);
        for (int i = 0; i < pieces.size(); i++) {
            boolean isLast = i == pieces.size() - 1;
            ByteBuffer copy = ByteBuffer.allocate(pieces.get(i).remaining())
                    .put(pieces.get(i))
                    .flip();
            await(() -> offer(type, isOnePart && !isLast, copy, isUrgent || !isLast));
            if (isUrgent || !isLast) {
                flush.run();
            }
        }
    }

    private boolean offer(MessageType type, boolean isContinued, ByteBuffer piece, boolean isUrgent) {
        if (side.isOver()) {
            throw side.failure()
                    .orElseGet(() -> new CallException(CallException.ENDED, "the handler has returned already"));
        }
        if (!side.maySend()) {
            throw new IllegalStateException("this side of the call has ended");
        }
        if (!side.hasSpace(piece.remaining())) {
            return false;
        }
        side.out.add(type, isContinued, piece);
        if (isUrgent) {
            side.wake();
        }
        return true;
    }

    /** Repeats an attempt with the lock after each change of the side, until it succeeds. */
    final void await(BooleanSupplier attempt) {
        while (true) {
            CompletableFuture<Boolean> change;
            synchronized (lock) {
                if (attempt.getAsBoolean()) {
                    return;
                }
                change = side.change();
            }
            flush.run();
            try {
                clock.runtime().await(change, LONGEST_WAIT);
            } catch (ClientClosedException e) {
                abort(new CallException(
                        CallException.CANCELLED, "the thread that waited for the call was interrupted"));
            }
        }
    }

    final void abort(CallException reason) {
        synchronized (lock) {
            side.abort(reason);
        }
        flush.run();
    }

    @Override
    public final void cancel() {
        abort(new CallException(CallException.CANCELLED, "the call was cancelled"));
    }

    @Override
    public final OutputStream output() {
        synchronized (sending) {
            output = output == null ? new BufferedOutputStream(new PartOutput(), OUTPUT_BUFFER_BYTES) : output;
            return output;
        }
    }

    /** Sends what {@link #output} has collected. */
    final void flushOutput() {
        synchronized (sending) {
            try {
                if (output != null) {
                    output.flush();
                }
            } catch (IOException e) {
                throw (CallException) Objects.requireNonNull(e.getCause());
            }
        }
    }

    private final class PartOutput extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                sendPieces(MessageType.BYTES, ByteBuffer.wrap(bytes, offset, length), false, true);
            } catch (CallException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        @Override
        public void close() {
            outputClosed();
        }
    }

    /** Returns the next piece; empty after the last one. */
    private Optional<CallMessage.Part> take() {
        AtomicReference<CallMessage.@Nullable Part> taken = new AtomicReference<>();
        await(() -> {
            if (hasReadHalfClose) {
                return true;
            }
            if (side.in.hasWaiting()) {
                CallMessage.Part part = side.take();
                hasReadHalfClose = side.isHalfClose(part);
                taken.set(hasReadHalfClose ? null : part);
                return true;
            }
            if (side.failure().isPresent()) {
                throw side.failure().get();
            }
            return side.in.hasEnded() || side.isOver();
        });
        flush.run();
        return Optional.ofNullable(taken.get());
    }

    @Override
    public final Optional<CallPart> next() {
        return next(WholeBody.ANY_LENGTH);
    }

    @Override
    public final Optional<CallPart> next(IntPredicate mayHold) {
        WholeBody body = new WholeBody(mayHold);
        for (Optional<CallMessage.Part> piece = take(); piece.isPresent(); piece = take()) {
            add(piece.get(), body);
            if (!piece.get().isContinued()) {
                return Optional.of(body.toPart());
            }
        }
        return Optional.empty();
    }

    private void add(CallMessage.Part piece, WholeBody body) {
        body.add(piece).ifPresent(refusal -> {
            cannotHold(refusal);
            throw refusal;
        });
    }

    /** Handles that a body cannot be read whole. */
    void cannotHold(CallException refusal) {}

    @Override
    public final byte[] bytes() {
        if (whole == null) {
            WholeBody body = new WholeBody(WholeBody.ANY_LENGTH);
            for (Optional<CallMessage.Part> piece = take(); piece.isPresent(); piece = take()) {
                add(piece.get(), body);
            }
            whole = body.toPart();
        }
        return whole.bytes();
    }

    @Override
    public final InputStream input() {
        input = input == null ? new PartInput(() -> take().map(CallMessage.Part::bytes)) : input;
        return input;
    }

    @Override
    public final Iterator<CallPart> iterator() {
        return Stream.generate(this::next)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .iterator();
    }
}
