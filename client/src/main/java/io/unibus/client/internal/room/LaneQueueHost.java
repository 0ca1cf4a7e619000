package io.unibus.client.internal.room;

import io.unibus.client.Receipt;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.call.RoomCalls;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.http.QueueStorage;
import io.unibus.client.internal.presence.JobPresence;
import io.unibus.client.internal.queue.log.HeldFiles;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.receive.LaneReports;
import io.unibus.client.internal.runtime.CheckedRuntime;
import io.unibus.protocol.frame.FrameMessage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Gives a queue the lane, the keys and the nodes of its room. Thread-safe. */
final class LaneQueueHost implements QueueHost {
    private final RoomEpochs epochs;
    private final RoomLane lane;
    private final ClientParts client;
    private final Supplier<RoomCalls> calls;
    private final Consumer<Throwable> onFailure;
    private final HeldFiles files;
    private final CheckedRuntime runtime;
    private final HistoryPages pages;
    private final QueueStorage storage;

    LaneQueueHost(
            RoomEpochs epochs,
            RoomLane lane,
            ClientParts client,
            Supplier<RoomCalls> calls,
            HeldFiles files,
            Consumer<Throwable> onFailure) {
        this.epochs = epochs;
        this.lane = lane;
        this.client = client;
        this.files = files;
        this.runtime = client.checkedRuntime();
        this.calls = calls;
        this.onFailure = onFailure;
        this.pages = new HistoryPages(client.control()::history, epochs.room());
        this.storage = client.control().queue(epochs.room(), client.runtime());
    }

    @Override
    public CheckedRuntime runtime() {
        return runtime;
    }

    @Override
    public RoomEpochs epochs() {
        return epochs;
    }

    @Override
    public EncryptedRoomCodec.FrameSigner signer() {
        return client.signer();
    }

    @Override
    public HistoryPages pages() {
        return pages;
    }

    @Override
    public QueueStorage storage() {
        return storage;
    }

    @Override
    public HeldFiles files() {
        return files;
    }

    @Override
    public LaneReports reports() {
        return lane.reports();
    }

    @Override
    public CompletableFuture<Receipt> publish(FrameMessage message) {
        return lane.publish(message);
    }

    @Override
    public boolean maySeal() {
        return lane.permittedLink().isPresent();
    }

    @Override
    public boolean pauseDelivery(Runnable onResume) {
        return lane.pause(onResume);
    }

    @Override
    public void resumeDelivery() {
        lane.resume();
    }

    @Override
    public JobPresence announce(ServiceOffer offer) {
        return calls.get().announceJobs(offer);
    }

    @Override
    public RoomCalls calls() {
        return calls.get();
    }

    @Override
    public void failed(Throwable failure) {
        onFailure.accept(failure);
    }
}
