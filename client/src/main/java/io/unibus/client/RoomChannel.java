package io.unibus.client;

import io.nats.client.Message;
import io.nats.client.MessageHandler;
import io.nats.client.impl.Headers;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRefusal;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries the messages of one room between the program and the room's NATS subjects. Published messages pass through
 * its outbox; received ones are checked and handled by its worker, one after another. The channel is open once the bus
 * has granted its subscription on the present connection; nothing is sent before. Thread-safe; closed by {@link RoomDirectory}.
 */
final class RoomChannel implements AutoCloseable {
    /**
     * The maximum size of frames that wait for a slow handler. Further ones are lost or, in a room with history, read
     * later.
     */
    private static final long MAX_WAITING_BYTES = 16L << 20;

    /** The memory that a waiting frame takes besides its bytes, roughly. */
    private static final int FRAME_OVERHEAD = 128;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
    private static final byte[] NO_BYTES = {};
    private static final String SEQUENCE = "Nats-Sequence";

    private final RoomRef room;
    private final RoomCodec codec;
    private final RoomOutbox outbox;
    private final BusConnection bus;
    private final ClientListener listener;
    private final SerialWorker worker;
    private final SerialWorker receipts;
    private final SerialWorker refreshes;
    private final RoomDispatcher dispatcher;
    private final RoomFlow flow;
    private final String heardSubject;
    private final MessageHandler arrivals = this::arrived;
    private final String publishedSubject;
    private final OutboxSender sender;
    private final Consumer<RoomChannel> scheduleOpen;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong droppedFrames = new AtomicLong();
    /** The connection on which the bus has granted this room; empty when it has not. */
    private volatile String openedOn = "";

    private volatile boolean refused;

    private volatile Optional<ClientException> closed = Optional.empty();

    /**
     * The parts of a client that all its rooms share.
     *
     * @param threads run the handlers; the program may have provided them
     * @param ownThreads run what must not wait for a handler
     */
    record SharedParts(
            ControlPlaneClient control,
            BusConnection bus,
            RoomMemory memory,
            ClientListener listener,
            Executor threads,
            Executor ownThreads,
            SentIds sentIds,
            OutboxSender sender,
            Consumer<RoomChannel> scheduleOpen,
            Consumer<Error> onError) {}

    /** @param codec closed with this channel */
    RoomChannel(RoomRef room, RoomCodec codec, RoomOutbox outbox, SharedParts shared) {
        this.room = room;
        this.codec = codec;
        this.outbox = outbox;
        this.bus = shared.bus();
        this.listener = shared.listener();
        this.sender = shared.sender();
        this.scheduleOpen = shared.scheduleOpen();
        this.heardSubject = BusSubjects.heard(id(), room.subject(), room.policy());
        this.publishedSubject = BusSubjects.published(id(), room.subject(), room.policy());
        this.worker = new SerialWorker(shared.threads(), failure -> failed(failure, shared.onError()));
        this.receipts = new SerialWorker(shared.threads(), failure -> failed(failure, shared.onError()));
        this.refreshes = new SerialWorker(shared.ownThreads(), failure -> failed(failure, shared.onError()));
        this.dispatcher = new RoomDispatcher(id(), codec, listener, this::isClosed);
        InstantSource clock = InstantSource.system();
        FrameMaker maker =
                new FrameMaker(publishedSubject, codec, outbox, shared.sentIds(), clock, () -> sender.wake(this));
        this.flow = room.policy().history().isEmpty()
                ? new LiveRoomFlow(id(), codec, dispatcher, maker, this::enqueue, clock)
                : new StoredRoomFlow(
                        codec,
                        new RoomHistory(shared.control()::history, id()),
                        dispatcher,
                        maker,
                        shared.memory(),
                        worker,
                        receipts,
                        clock,
                        stored -> sender.wake(this));
    }

    private void failed(Throwable failure, Consumer<Error> onError) {
        if (failure instanceof Error error) {
            onError.accept(error);
        } else if (failure instanceof ClientException e) {
            close(e);
        } else {
            close(new UnexpectedAnswerException("room " + id() + " was closed after a fault: " + failure, failure));
        }
    }

    RoomId id() {
        return room.roomId();
    }

    RoomRef room() {
        return room;
    }

    RoomOutbox outbox() {
        return outbox;
    }

    RoomCodec codec() {
        return codec;
    }

    RoomFlow flow() {
        return flow;
    }

    /** Returns how many frames were refused so far, by reason. */
    Map<FrameRefusal, Long> refusals() {
        return dispatcher.refusals();
    }

    /** Returns whether the bus has granted this room on the present connection. */
    boolean isOpen() {
        String generation = bus.generation();
        return !generation.isEmpty() && isOpenOn(generation);
    }

    /** Returns whether the bus has granted this room on the connection with a generation. */
    boolean isOpenOn(String generation) {
        return openedOn.equals(generation) && closed.isEmpty();
    }

    /** @throws RoomForkedException when the room is no longer used because of a fork */
    void requireNotForked() {
        if (closed.orElse(null) instanceof RoomForkedException fork) {
            throw fork;
        }
    }

    boolean isClosed() {
        return closed.isPresent();
    }

    /** Returns whether the room was closed because the node refused a request. It may be joined again if it is listed. */
    boolean isClosedForNow() {
        return closed.filter(RoomChannel::mayPass).isPresent();
    }

    /** Returns whether a failure says nothing about the room: the node has refused a request, or the disk was full. */
    private static boolean mayPass(ClientException failure) {
        return failure instanceof UnreachableException
                || failure instanceof ProblemException
                || failure instanceof UntrustedNodeException
                || (failure instanceof StateDirectoryException && failure.getCause() instanceof IOException);
    }

    /** Logs a failure to check a room that may pass. Returns false, and logs nothing, for others. */
    static boolean isPassing(ClientException failure, RoomId room) {
        if (!mayPass(failure)) {
            return false;
        }
        String text = "cannot check room {0} yet: {1}";
        if (failure instanceof UnreachableException || failure instanceof ProblemException) {
            ClientLog.debug(text, room, failure.getMessage());
        } else {
            ClientLog.warn(text, room, failure.getMessage());
        }
        return true;
    }

    /** Calls no further handler. The room can still be sent to. */
    void stopHandlers() {
        dispatcher.stop();
    }

    /** Returns whether a handler is running. */
    boolean isHandling() {
        return dispatcher.isHandling();
    }

    /** Returns whether unsent messages wait that could still be sent. */
    boolean hasUnsent() {
        return closed.isEmpty() && !outbox.isEmpty();
    }

    /** Subscribes to the room, and schedules its opening. */
    void listen() {
        flow.begin();
        bus.subscribe(heardSubject, arrivals);
        scheduleOpen.accept(this);
    }

    /** Subscribes again if the bus has denied that before. */
    void retrySubscription() {
        if (refused && !isClosed()) {
            refused = false; // first, or a refusal that comes meanwhile would be missed
            bus.subscribeAgain(heardSubject);
        }
    }

    /**
     * Opens the room, unless the bus has denied its subscription.
     *
     * @param generation the connection on which the bus has answered that
     */
    synchronized void open(String generation) {
        if (refused || isClosed() || !generation.equals(bus.generation())) {
            return;
        }
        openedOn = generation;
        flow.reconnected();
        sender.wake(this);
    }

    /** Waits until the room is open, at most for the limit. */
    void awaitOpen(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!isOpen() && !isClosed() && System.nanoTime() - deadline < 0) {
            ClientThreads.pause(POLL_INTERVAL);
        }
    }

    /** Handles a denied subject. If it belongs to this room, sends nothing until {@link #open}, and returns true. */
    boolean forbidden(String subject) {
        boolean mine = subject.equals(heardSubject) || subject.equals(publishedSubject);
        if (mine) {
            refused = true;
            openedOn = "";
        }
        return mine && !isClosed();
    }

    CompletableFuture<Receipt> publish(FrameMessage message) {
        PendingMessage pending = outbox.add(message);
        sender.published(this, pending.length());
        return pending.receipt();
    }

    /**
     * Marks the room as having something to send. Returns whether it was not marked before; then the caller must
     * schedule it.
     */
    boolean markScheduled() {
        return !scheduled.get() && scheduled.compareAndSet(false, true);
    }

    boolean isScheduled() {
        return scheduled.get();
    }

    void clearScheduled() {
        scheduled.set(false);
    }

    /** Runs a task on the room's worker, between two messages. */
    void run(Runnable work) {
        worker.execute(work);
    }

    private void arrived(Message message) {
        byte @Nullable [] data = message.getData(); // null when the publisher's headers look like a status message
        byte[] bytes = data == null ? NO_BYTES : data;
        String messageId = OutgoingFrame.idOf(message.getHeaders());
        long sequence = sequenceOf(message.getHeaders());
        long arrivedAt = System.nanoTime();
        flow.arrived(bytes, messageId, sequence);
        enqueue(bytes.length + messageId.length(), () -> flow.received(bytes, messageId, sequence, arrivedAt));
    }

    /** Schedules the handling of a frame on the room's worker. The frame is lost when too many bytes wait there. */
    private void enqueue(int frameLength, Runnable handling) {
        int length = frameLength + FRAME_OVERHEAD;
        if (waitingBytes.addAndGet(length) > MAX_WAITING_BYTES) {
            waitingBytes.addAndGet(-length);
            if (droppedFrames.getAndIncrement() == 0) {
                worker.execute(() -> flow.missed(droppedFrames.getAndSet(0)));
            }
            return;
        }
        worker.execute(() -> {
            waitingBytes.addAndGet(-length);
            if (!isClosed()) {
                handling.run();
            }
        });
    }

    /**
     * Returns the stream sequence from the server, whose header comes after any of the same name from the publisher.
     */
    private static long sequenceOf(@Nullable Headers headers) {
        String text = headers == null ? null : headers.getLast(SEQUENCE);
        try {
            return text == null ? 0 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Schedules a refresh of the room if it has another epoch than the one known here. */
    void refreshIfBehind(Epoch epoch) {
        if (!codec.epoch().equals(epoch)) {
            refresh();
        }
    }

    /**
     * Schedules a refresh of the room's chain and key. They apply to what is sent as soon as they are fetched, even if a
     * handler is busy, and to the frames that arrive from now on.
     */
    void refresh() {
        ChainFetch fetch = new ChainFetch();
        worker.execute(fetch::applyToReceived);
        refreshes.execute(fetch::run);
    }

    /** One fetch of the chain and the key, made by the first thread that needs it. */
    private final class ChainFetch {
        private boolean begun;
        private long latestLink;

        synchronized void run() {
            if (begun || isClosed()) {
                return;
            }
            begun = true;
            try {
                latestLink = codec.fetchLatest();
            } catch (ClientException e) {
                if (e instanceof StateDirectoryException || !isPassing(e, id())) { // or it would go on with an old key
                    close(e);
                }
            }
        }

        synchronized void applyToReceived() {
            run();
            if (!isClosed()) {
                codec.advanceTo(latestLink);
            }
        }
    }

    /** Unsubscribes from the room, and fails the receipts of unsent messages. */
    void close(ClientException reason) {
        boolean first;
        synchronized (this) {
            first = closed.isEmpty();
            closed = closed.or(() -> Optional.of(reason));
        }
        if (first) {
            bus.unsubscribe(heardSubject, arrivals);
            flow.close(reason);
            outbox.close(reason);
            codec.close();
            if (!(reason instanceof ClientClosedException)) {
                listener.onRoomBroken(id(), reason);
            }
        }
    }

    @Override
    public void close() {
        close(new ClientClosedException("room " + id() + " was closed"));
    }
}
