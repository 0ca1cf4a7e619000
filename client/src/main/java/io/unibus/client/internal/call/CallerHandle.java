package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.message.MessageLimits;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A call for the threads of its caller. */
final class CallerHandle extends CallHandle implements OutgoingCall {
    private final CallerSide side;

    CallerHandle(CallerSide side, Runnable flush) {
        super(side, flush);
        this.side = side;
    }

    @Override
    public void finish() {
        flushOutput();
        outputClosed();
    }

    @Override
    void outputClosed() {
        synchronized (lock) {
            side.out.end("", "");
            side.wake();
        }
        flush.run();
    }

    @Override
    void cannotHold(CallException refusal) {
        abort(refusal);
    }

    @Override
    public Optional<InstanceInfo> worker() {
        synchronized (lock) {
            return side.worker();
        }
    }

    @Override
    public void whenReadable(Runnable action) {
        Executor threads = clock.runtime().executor(ClientRuntime.Work.CALLS);
        synchronized (lock) {
            if (!side.isOver() && !side.in.hasWaiting() && !side.in.wasRead()) {
                var unused = side.change().thenRunAsync(() -> whenReadable(action), threads);
                return;
            }
        }
        action.run();
    }

    @Override
    public void awaitEnd() {
        await(() -> {
            while (side.in.hasWaiting()) {
                side.take();
            }
            return side.isOver();
        });
        if (side.failure().isPresent()) {
            throw side.failure().get();
        }
    }

    @Override
    public void whenFailed(Consumer<RuntimeException> action) {
        var unused = side.failed.thenAcceptAsync(action, clock.runtime().executor(ClientRuntime.Work.CALLS));
    }

    /** Sends the bytes of a stream as they come, and closes it. Cancels the call if it cannot be read. */
    void sendAll(InputStream source, boolean finishes) {
        byte[] buffer = new byte[MessageLimits.MAX_PART_BYTES];
        try (source) {
            for (int length = source.read(buffer); length >= 0; length = source.read(buffer)) {
                sendFirst(buffer, length);
            }
            if (finishes) {
                finish();
            }
        } catch (IOException | RuntimeException e) { // also when the call is over, which this does not change
            CallException reason = new CallException(CallException.CANCELLED, "the body could not be read: " + e);
            reason.initCause(e);
            abort(reason);
        }
    }

    /** Waits for the end of a call whose reply is read whole. */
    CallReply awaitReply() {
        await(side::isOver);
        return side.reply();
    }
}
