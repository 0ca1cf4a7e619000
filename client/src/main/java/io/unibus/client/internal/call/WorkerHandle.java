package io.unibus.client.internal.call;

import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A call for its handler. */
final class WorkerHandle extends CallHandle implements IncomingCall {
    private final WorkerSide side;

    WorkerHandle(WorkerSide side, Runnable flush) {
        super(side, flush);
        this.side = side;
    }

    @Override
    public String service() {
        return side.opening().service();
    }

    @Override
    public InstanceInfo caller() {
        return side.caller();
    }

    @Override
    public Map<String, String> headers() {
        return side.opening().headers();
    }

    @Override
    public MessageType bodyType() {
        await(() -> side.in.received() > 0 || side.isOver());
        synchronized (lock) {
            return side.in.firstType();
        }
    }

    @Override
    public Optional<Duration> timeLeft() {
        return side.deadline == PresenceClock.NEVER
                ? Optional.empty()
                : Optional.of(Duration.ofNanos(Math.max(0, side.deadline - clock.now())));
    }

    @Override
    public boolean isCancelled() {
        synchronized (lock) {
            return side.failure().isPresent();
        }
    }

    @Override
    public void reply(MessageType type, byte[] bytes) {
        send(type, bytes, false);
    }

    @Override
    public void setSuspended(boolean isSuspended) {
        synchronized (lock) {
            side.setSuspended(isSuspended);
        }
    }

    @Override
    public void finish() {
        flushOutput();
        synchronized (lock) {
            side.halfClose();
        }
        flush.run();
    }
}
