package io.unibus.client.internal.queue.log;

import io.unibus.client.ProblemException;
import io.unibus.client.Receipt;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.call.RoomCalls;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.http.QueueStorage;
import io.unibus.client.internal.presence.JobPresence;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.receive.LaneReports;
import io.unibus.client.internal.runtime.CheckedRuntime;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.frame.FrameMessage;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The room around a queue. Thread-safe. */
public interface QueueHost {
    CheckedRuntime runtime();

    RoomEpochs epochs();

    EncryptedRoomCodec.FrameSigner signer();

    /** Returns the reader of the log. */
    HistoryPages pages();

    QueueStorage storage();

    HeldFiles files();

    LaneReports reports();

    /** Appends a message to the log. Blocks while the outbox is full. */
    CompletableFuture<Receipt> publish(FrameMessage message);

    /** Returns whether the room's key is certain, so that something may be sealed. If not, has the chain fetched. */
    boolean maySeal();

    /**
     * Stops the delivery of frames until anything in the room needs it. Returns false if something does now.
     *
     * @param onResume called before the delivery begins again; it must not block
     */
    boolean pauseDelivery(Runnable onResume);

    void resumeDelivery();

    /** Tells the members of a worker. */
    JobPresence announce(ServiceOffer offer);

    /** Returns the calls of the room, which begin with the first use. */
    RoomCalls calls();

    /** Ends the room after a failure. */
    void failed(Throwable failure);

    /** Returns whether the time is certain enough to add, start or drop jobs by it. */
    default boolean knowsTime() {
        return runtime().clock().isSettled();
    }

    /** Returns whether this member may sweep, and upload checkpoints. */
    default boolean keepsLedger() {
        return epochs().ownRights().granted().mayServeAny();
    }

    /** Returns whether the queue is upgraded, as far as this client knows. */
    default boolean hasFlows() {
        return epochs().sealingState().rights().isPresent();
    }

    /** Throws {@code queue-not-upgraded}, unless the queue is upgraded or a node shows that it has just been. */
    default void requireFlows(String what) {
        requireUpgraded(this::hasFlows, what);
    }

    /** Returns whether the queue has the second rules of the ledger, as far as this client knows. */
    default boolean hasSecondRules() {
        return epochs().sealingState().hasSecondRules();
    }

    /** Throws {@code queue-not-upgraded}, unless the queue has the second rules or a node shows that it has just got them. */
    default void requireSecondRules(String what) {
        requireUpgraded(this::hasSecondRules, what);
    }

    private void requireUpgraded(BooleanSupplier isUpgraded, String what) {
        if (!isUpgraded.getAsBoolean()) {
            epochs().fetchLink(
                            epochs().sealingState().head().number() + 1,
                            runtime().nanoTime());
        }
        if (!isUpgraded.getAsBoolean()) {
            throw QueueLimits.needsUpgrade(epochs().sealingState().subject(), what);
        }
    }

    /** Returns the limits in the newest link, which the next batch names. A replay must judge by those of its ledger instead. */
    default HistoryPolicy policy() {
        return epochs().sealingState().policy().history().orElseThrow();
    }

    /** Returns the advice to enlarge this queue, as a clause with the command. */
    default String growthAdvice() {
        return QueueLimits.growthAdvice(epochs().sealingState().subject(), policy());
    }

    /** Returns a task that may block, and that is repeated while no node answers it. Damage to the queue ends the room. */
    default SerialTask task(Runnable work) {
        Runnable guarded = () -> {
            try {
                work.run();
            } catch (ProblemException e) {
                if (!e.hasCode(QueueStorage.DAMAGED)) {
                    throw e;
                }
                failed(e);
            }
        };
        return new SerialTask(
                runtime(), ClientRuntime.Work.CALLS, ClientFailures.despiteRefusals(guarded), this::failed);
    }
}
