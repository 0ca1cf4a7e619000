package io.unibus.client.internal.receive;

import io.unibus.client.ClientListener;
import io.unibus.client.MessageLoss;
import io.unibus.client.RefusedFrame;
import io.unibus.client.call.RefusedCall;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.GuardedListener;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.SealedFrame;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Tells the listener what a lane refuses and loses, and counts the refusals. Thread-safe. */
public final class LaneReports {
    private final RoomId room;
    private final ClientListener listener;
    private final Map<FrameRefusal, Long> refusals = new ConcurrentHashMap<>();

    public LaneReports(RoomId room, ClientListener listener) {
        this.room = room;
        this.listener = listener;
    }

    public void refused(FrameRefusal reason, byte[] frame, String detail) {
        refusals.merge(reason, 1L, Long::sum);
        listener.onRefused(new RefusedFrame(room, reason, claimedSender(frame), detail));
    }

    public void callRefused(String service, Endpoint caller, String code) {
        listener.onCallRefused(new RefusedCall(room, service, caller, code));
    }

    public void lost(MessageLoss.Cause cause, long frames) {
        listener.onLoss(lossOf(cause, frames));
    }

    MessageLoss lossOf(MessageLoss.Cause cause, long frames) {
        return new MessageLoss(room, cause, frames);
    }

    public void falseCheckpoint(Optional<Endpoint> author) {
        listener.onFalseCheckpoint(room, author);
    }

    public void handlerFailed(Throwable failure) {
        listener.onHandlerFailed(room, failure);
    }

    /** Logs the name of the job. The failure goes to the listener, or else to the log. */
    public void jobFailed(String job, Throwable failure) {
        if (GuardedListener.handlesFailures(listener)) {
            ClientLog.info("job {0} has failed", job);
            handlerFailed(failure);
        } else {
            ClientLog.warnEvenAtExit("job " + job + " has failed", failure);
        }
    }

    /** Returns how many frames were refused so far, by reason. */
    public Map<FrameRefusal, Long> refusals() {
        return Map.copyOf(refusals);
    }

    private static Optional<Endpoint> claimedSender(byte[] bytes) {
        try {
            return Optional.of(SealedFrame.parse(bytes).header().sender());
        } catch (FrameRefusedException e) {
            return Optional.empty();
        }
    }
}
