package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.protocol.message.CallId;
import io.unibus.protocol.message.CallMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The worker's end of a call. It stays in its channel after the handler has returned, until the caller has everything. */
final class WorkerSide extends CallSide implements ServiceBuffers.Holder {
    /** The pause before each notice of a suspension. In the first one, the caller hears whether the service is still offered. */
    private static final Duration NOTICE_PAUSE = Duration.ofSeconds(1);

    /** Ends a suspended call whose caller sees no silence, since its parts are acknowledged. Other callers give up earlier. */
    private static final Duration SUSPENSION_LIMIT =
            Duration.ofNanos(SILENCE_LIMIT).plusSeconds(5);

    private final CallMessage.Open opening;
    private final InstanceInfo caller;
    private @Nullable Thread handler;
    private Runnable onEnd = () -> {};
    private @Nullable ServiceBuffers buffers;
    private boolean isHeld;
    private boolean isHalfClosed;
    private boolean isSuspended;
    private boolean owesNotice;
    private long noticeAt;
    private long givesUpAt;

    WorkerSide(PresenceClock clock, CallMessage.Open opening, InstanceInfo caller) {
        super(clock, Duration.ofMillis(opening.millisLeft()));
        this.opening = opening;
        this.caller = caller;
    }

    CallMessage.Open opening() {
        return opening;
    }

    @Override
    boolean takesHalfClose() {
        return opening.takesHalfClose();
    }

    /** Ends the reply while the handler runs on, and tells a caller that has asked for that. */
    void halfClose() {
        if (maySend() && takesHalfClose()) {
            out.add(CallMessage.HALF_CLOSE, false, ByteBuffer.allocate(0));
        }
        isHalfClosed = true;
        wake();
    }

    @Override
    boolean maySend() {
        return !isHalfClosed && super.maySend();
    }

    @Override
    public InstanceInfo caller() {
        return caller;
    }

    /** Stops or resumes the signs of life. Parts are still acknowledged, or they would fill the congestion window of all calls. */
    void setSuspended(boolean suspends) {
        if (suspends == isSuspended || out.hasEnded()) {
            return;
        }
        isSuspended = suspends;
        if (suspends) {
            noticeAt = clock.after(NOTICE_PAUSE);
            givesUpAt = clock.after(SUSPENSION_LIMIT);
            clock.wakeAt(noticeAt);
        } else {
            owesNotice = false;
            ackSoon(clock.now());
        }
    }

    @Override
    boolean showsLife() {
        return !isSuspended;
    }

    @Override
    void tick(long now) {
        super.tick(now);
        if (isSuspended && clock.isDue(givesUpAt, now)) {
            abort(new CallException(CallException.PEER_LOST, "the handler has stood still for too long"));
        } else if (isSuspended && clock.isDue(noticeAt, now)) {
            noticeAt = clock.after(NOTICE_PAUSE);
            clock.wakeAt(noticeAt);
            owesNotice = true;
            wake();
        }
    }

    @Override
    void drainTo(FrameDraft frame, CallId call, long now) {
        super.drainTo(frame, call, now);
        if (owesNotice) {
            frame.add(new CallMessage.Suspended(call));
            owesNotice = false;
        }
    }

    /** Names the thread to interrupt when the call ends; null once the handler has returned. */
    void runOn(@Nullable Thread thread) {
        handler = thread;
    }

    @Override
    public void countIn(ServiceBuffers shared) {
        buffers = shared;
        in.copyAll();
    }

    @Override
    public long heldBytes() {
        return in.heldBytes() + out.heldBytes();
    }

    /** {@inheritDoc} A service with a limit ends the calls that exceed it. Only connections have a shared window that prevents that. */
    @Override
    boolean mayBorrow() {
        return super.mayBorrow() && (buffers == null || (takesHalfClose() && !buffers.isTight()));
    }

    @Override
    boolean mayHold(int length) {
        if (buffers == null) {
            return true;
        }
        if (buffers.isTight() && !out.isAcknowledged()) {
            return false;
        }
        buffers.grew(length);
        return true;
    }

    @Override
    public void discard(CallException reason) {
        abort(reason);
        dropUnread();
    }

    private void dropUnread() {
        while (in.hasWaiting()) {
            CallMessage.Part unused = in.take();
        }
    }

    /** Keeps a call open without a handler. It then takes no body. */
    void hold(Runnable released) {
        onEnd = released;
        isHeld = true;
    }

    /**
     * Sends the end of a call that is not over.
     *
     * @param code empty for success
     * @param released called when the side no longer holds the reply
     */
    void finish(String code, String text, Runnable released) {
        onEnd = released;
        dropUnread();
        setSuspended(false);
        out.end(code, text);
        signal();
        wake();
    }

    @Override
    void receive(CallMessage message, long now) {
        int length = message instanceof CallMessage.Part part ? part.bytes().remaining() : 0; // a copy consumes them
        // No body is acknowledged after the end, not even an empty one, so that a caller keeps it for the next worker.
        if (!(out.hasEnded() || isHeld)
                || !(message instanceof CallMessage.Part || message instanceof CallMessage.End)) {
            super.receive(message, now);
        }
        if (buffers != null && message instanceof CallMessage.Part) {
            buffers.grew(length);
        }
    }

    @Override
    void acknowledged(CallMessage.Ack ack, long now) {
        super.acknowledged(ack, now);
        if (out.hasEnded() && out.isAcknowledged()) {
            detach(call -> Optional.empty());
            end(Optional.empty());
        }
    }

    @Override
    void otherEnded(CallMessage.End end) {
        signal();
    }

    @Override
    void lost() {
        abort(new CallException(CallException.PEER_LOST, "the caller does not answer any more"));
    }

    @Override
    void ended() {
        if (handler != null) {
            handler.interrupt();
        }
        onEnd.run();
    }
}
