package io.unibus.client;

import io.unibus.protocol.RoomId;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/** Sends and receives in a room without history: only current subscribers receive a message, and nothing is stored. */
final class LiveRoomFlow implements RoomFlow {
    private final RoomId room;
    private final RoomCodec codec;
    private final RoomDispatcher dispatcher;
    private final FrameMaker maker;
    private final FrameQueue queue;
    private final InstantSource clock;

    /** The frames that wait for the room's worker. */
    interface FrameQueue {
        /**
         * Adds a frame.
         *
         * @param length of the frame
         */
        void add(int length, Runnable handling);
    }

    LiveRoomFlow(
            RoomId room,
            RoomCodec codec,
            RoomDispatcher dispatcher,
            FrameMaker maker,
            FrameQueue queue,
            InstantSource clock) {
        this.room = room;
        this.codec = codec;
        this.dispatcher = dispatcher;
        this.maker = maker;
        this.queue = queue;
        this.clock = clock;
    }

    @Override
    public void begin() {}

    /**
     * Ignores a plain frame of this client that the server returns: it was sent on an earlier connection, and handled
     * then. In an encrypted room, such a frame is refused as a replay.
     */
    @Override
    public void received(byte[] bytes, String messageId, long sequence, long arrivedAt) {
        if (!codec.detectsDuplicates() && maker.hasMade(messageId)) {
            return;
        }
        boolean unused = dispatcher.dispatch(bytes, FramePlace.live(messageId, arrivedAt));
    }

    @Override
    public void missed(long frames) {
        ClientLog.warn("room {0}: the handlers are too slow; frames that were dropped: {1}", room, frames);
    }

    @Override
    public void reconnected() {}

    /**
     * Passes the frame to this client's handlers, since the server does not return it. They get it before it is sent, and
     * so before any reply to it. Without a handler it is not opened, which costs as much as to seal it.
     */
    @Override
    public Optional<OutgoingFrame> nextFrame() {
        // An encrypted frame is identified by its session and number.
        Optional<OutgoingFrame> frame = codec.detectsDuplicates() ? maker.nextWithoutId() : maker.next();
        if (dispatcher.wasSubscribed()) {
            frame.ifPresent(own -> queue.add(own.length(), () -> {
                boolean unused = dispatcher.dispatch(own.bytes(), FramePlace.own(own.id()));
            }));
        }
        return frame;
    }

    @Override
    public boolean isConfirmedByServer() {
        return true;
    }

    @Override
    public void tick() {}

    @Override
    public Optional<RoomMarks> marks() {
        return codec.marks().map(replays -> new RoomMarks(0, replays));
    }

    @Override
    public RoomSubscription subscribe(From from, Consumer<RoomMessage> handler) {
        if (from.kind() != From.Kind.NOW) {
            throw withoutHistory(room);
        }
        RoomSubscription subscription =
                new RoomSubscription(handler, dispatcher, from.maxAge(), Optional.empty(), clock, dispatcher::remove);
        dispatcher.add(subscription);
        return subscription;
    }

    static ProblemException withoutHistory(RoomId room) {
        return new ProblemException(Problem.of(
                409,
                "room-without-history",
                "Room " + room + " has no history: you can only receive new messages. A history must be"
                        + " chosen when a room is created."));
    }

    @Override
    public void close(ClientException reason) {}
}
