package io.unibus.client;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Sends and receives in a room with history. Frames are received with their position, after a quorum has stored them.
 * Positions have no gaps: missed frames are read from the history before later ones are handled. Runs on the room's
 * worker, unless a method says otherwise.
 */
final class StoredRoomFlow implements RoomFlow {
    private static final Duration RETRY = Duration.ofMillis(200);

    private final RoomCodec codec;
    private final RoomHistory history;
    private final RoomDispatcher dispatcher;
    private final StoredSender sender;
    private final RoomMemory memory;
    private final Executor worker;
    private final Executor receipts;
    private final InstantSource clock;
    /** The marks that an earlier process has stored. */
    private final Optional<RoomMarks> storedMarks;

    /** The position up to which all frames were handled. */
    private long lastPosition;

    /**
     * True while messages up to {@link #lastPosition} are being handled. If the client ends meanwhile, the marks of that
     * position are not stored, or the rest would be taken for replays.
     */
    private volatile boolean unfinished;

    /** The last position that is known to be stored. */
    private final AtomicLong newest = new AtomicLong();

    /** The id of the frame that was sent last, and a position that is stored before it. */
    private volatile String sentId = "";

    private volatile long sentAfter;

    private volatile boolean begun;
    /** True when the history has frames that were not handled yet. */
    private volatile boolean behind;

    private final AtomicBoolean catchUpScheduled = new AtomicBoolean();
    private final AtomicBoolean lookUpScheduled = new AtomicBoolean();

    /** @param receipts completes receipts, so that they do not wait for the handlers on the room's worker */
    StoredRoomFlow(
            RoomCodec codec,
            RoomHistory history,
            RoomDispatcher dispatcher,
            FrameMaker maker,
            RoomMemory memory,
            Executor worker,
            Executor receipts,
            InstantSource clock,
            Consumer<StoredSender> wakeSender) {
        this.codec = codec;
        this.history = history;
        this.dispatcher = dispatcher;
        this.sender = new StoredSender(maker, codec, wakeSender);
        this.memory = memory;
        this.worker = worker;
        this.receipts = receipts;
        this.clock = clock;
        this.storedMarks = memory.marks(history.room());
    }

    @Override
    public void begin() {
        worker.execute(this::ensureBegun);
    }

    /** Determines the position at which receiving begins, if necessary, and returns whether it is known. */
    private boolean ensureBegun() {
        if (!begun) {
            try {
                lastPosition = history.last();
                noteStored(lastPosition);
                begun = true;
                sender.wake();
            } catch (UnreachableException e) {
                behind = true;
                ClientLog.debug("room {0}: receiving begins later: {1}", history.room(), e.getMessage());
            }
        }
        return begun;
    }

    private void noteStored(long position) {
        newest.accumulateAndGet(position, Math::max);
    }

    @Override
    public void arrived(byte[] bytes, String messageId, long sequence) {
        noteStored(sequence);
        if (sequence > 0 && sender.isAwaiting(messageId)) {
            receipts.execute(() -> sender.stored(messageId, bytes, sequence));
        }
    }

    @Override
    public void received(byte[] bytes, String messageId, long sequence, long arrivedAt) {
        if (!ensureBegun() || !dispatcher.isRunning()) {
            return; // receiving begins after this frame, or has ended before it
        }
        if (sequence > lastPosition + 1) {
            readUntil(sequence - 1);
        }
        if (sequence == lastPosition + 1) {
            take(bytes, FramePlace.stored(messageId, sequence, arrivedAt));
        } else if (sequence > lastPosition) {
            behind = true;
        }
    }

    @Override
    public void missed(long frames) {
        behind = true;
    }

    /** Handles the next frame, unless the client is closing. */
    private void take(byte[] bytes, FramePlace place) {
        if (!dispatcher.isRunning()) {
            return;
        }
        long position = place.position().orElseThrow();
        unfinished = true;
        lastPosition = position;
        sender.stored(place.messageId(), bytes, position);
        if (dispatcher.dispatch(bytes, place)) {
            dispatcher.handled(MessagePosition.endOf(position));
            unfinished = false;
        }
    }

    /** Reads missed frames up to a position, as far as there are any, and returns whether a node has answered. */
    private boolean readUntil(long until) {
        boolean more = true;
        while (more && lastPosition < until && dispatcher.isRunning()) {
            HistoryPage page;
            try {
                page = history.after(lastPosition);
            } catch (UnreachableException e) {
                ClientLog.debug("cannot read the history of room {0} yet: {1}", history.room(), e.getMessage());
                return false;
            } catch (ProblemException e) {
                ClientLog.debug("cannot read the history of room {0} yet: {1}", history.room(), e.getMessage());
                return false;
            }
            page.frames().forEach(frame -> take(frame.bytes(), FramePlace.past(frame)));
            if (page.through() > lastPosition
                    && dispatcher.isRunning()) { // positions that are left out are not for this member
                lastPosition = page.through();
                dispatcher.handled(MessagePosition.endOf(lastPosition));
            }
            more = page.hasMore();
        }
        return true;
    }

    @Override
    public void reconnected() {
        worker.execute(this::catchUp);
        receipts.execute(this::lookUpSent);
    }

    private void catchUp() {
        catchUpScheduled.set(false);
        behind = false;
        if (!ensureBegun() || !readUntil(Long.MAX_VALUE)) {
            behind = true;
        }
    }

    /**
     * Reads in the history whether the frame without a receipt is stored; if not, it is sent again. Does not wait for the
     * handlers on the room's worker.
     */
    private void lookUpSent() {
        lookUpScheduled.set(false);
        String id = sentId;
        long after = sentAfter;
        try {
            for (boolean more = true; more && sender.isAwaiting(id); ) {
                HistoryPage page = history.after(after);
                page.frames().forEach(frame -> sender.stored(frame.messageId(), frame.bytes(), frame.position()));
                after = Math.max(after, page.through());
                more = page.hasMore();
            }
            if (sender.isAwaiting(id)) {
                sender.historyRead();
            }
        } catch (UnreachableException e) {
            ClientLog.debug("cannot look for a sent message in room {0} yet: {1}", history.room(), e.getMessage());
        } catch (ProblemException e) {
            ClientLog.debug("cannot look for a sent message in room {0} yet: {1}", history.room(), e.getMessage());
        }
    }

    /**
     * Returns nothing before the position at which receiving begins is known, since the receipt of the frame would be
     * missed. Called by the sender.
     */
    @Override
    public Optional<OutgoingFrame> nextFrame() {
        if (!begun) {
            return Optional.empty();
        }
        long stored = newest.get();
        Optional<OutgoingFrame> frame = sender.nextFrame();
        if (frame.isPresent() && !frame.get().id().equals(sentId)) { // a new one, which is stored later
            sentAfter = stored;
            sentId = frame.get().id();
        }
        return frame;
    }

    @Override
    public boolean isConfirmedByServer() {
        return false;
    }

    @Override
    public void tick() {
        if (behind && catchUpScheduled.compareAndSet(false, true)) {
            worker.execute(this::catchUp);
        }
        if (sender.isOverdue() && lookUpScheduled.compareAndSet(false, true)) {
            receipts.execute(this::lookUpSent);
        }
    }

    @Override
    public Optional<RoomMarks> marks() {
        return begun && !unfinished
                ? codec.marks()
                        .filter(replays -> !storedMarks.map(RoomMarks::replays).equals(Optional.of(replays)))
                        .map(replays -> new RoomMarks(lastPosition, replays))
                : Optional.empty();
    }

    @Override
    public void saveMarks(RoomMarks marks) {
        dispatcher.saveMarks(marks);
    }

    @Override
    public RoomSubscription subscribe(From from, Consumer<RoomMessage> handler) {
        Optional<PositionStore> saved = openSaved(from);
        RoomSubscription subscription =
                new RoomSubscription(handler, dispatcher, from.maxAge(), saved, clock, this::end);
        Instant since = clock.instant().minus(from.ago());
        try {
            Optional<RoomMarks> marks = marksOf(saved);
            Optional<MessagePosition> place = fixStart(from, saved, since);
            worker.execute(() -> attach(subscription, from, place, since, marks));
            return subscription;
        } catch (RuntimeException e) {
            subscription.release();
            throw e;
        }
    }

    private Optional<PositionStore> openSaved(From from) {
        return from.kind() == From.Kind.SAVED
                ? Optional.of(memory.positions(history.room(), from.name()))
                : Optional.empty();
    }

    /** Returns the marks of a named reader; those of the room if it has none yet. */
    private Optional<RoomMarks> marksOf(Optional<PositionStore> saved) {
        return saved.flatMap(reader -> reader.marks().or(() -> storedMarks));
    }

    /**
     * Returns the position after which a subscription begins, fixed at the time of the call so that all later messages
     * count; empty when no node answers.
     */
    private Optional<MessagePosition> fixStart(From from, Optional<PositionStore> saved, Instant since) {
        try {
            MessagePosition place = startOf(from, saved, since).orElseGet(() -> MessagePosition.endOf(history.last()));
            if (saved.isPresent() && saved.get().read().isEmpty()) {
                saved.get().write(place);
            }
            return Optional.of(place);
        } catch (UnreachableException e) {
            ClientLog.debug("cannot read the history of room {0} yet: {1}", history.room(), e.getMessage());
            return saved.flatMap(PositionStore::read);
        }
    }

    private void end(RoomSubscription subscription) {
        worker.execute(
                () -> { // after attach, which would add it again
                    dispatcher.remove(subscription);
                    marks().ifPresent(subscription::saveMarks);
                    subscription.release();
                });
    }

    private void attach(
            RoomSubscription subscription,
            From from,
            Optional<MessagePosition> fixed,
            Instant since,
            Optional<RoomMarks> marks) {
        while (!ensureBegun()) {
            dispatcher.requireOpen();
            ClientThreads.pause(RETRY);
        }
        Optional<MessagePosition> place = fixed;
        while (place.isEmpty() && from.kind() == From.Kind.AGO) { // no node answered, but one does soon
            dispatcher.requireOpen();
            ClientThreads.pause(RETRY);
            place = fixStart(from, Optional.empty(), since);
        }
        if (place.isPresent()) {
            readPast(subscription, place.get(), marks);
        } else {
            saveProgress(subscription); // where it begins
        }
        dispatcher.add(subscription);
    }

    /** Returns the position after which reading begins; empty for the current end of the history. */
    private Optional<MessagePosition> startOf(From from, Optional<PositionStore> saved, Instant since) {
        return switch (from.kind()) {
            case NOW -> Optional.empty();
            case AFTER -> Optional.of(from.after());
            case AGO -> Optional.of(MessagePosition.endOf(history.before(since)));
            case SAVED -> saved.flatMap(PositionStore::read);
        };
    }

    /** Handles all past messages from a position up to the next live one. */
    private void readPast(RoomSubscription subscription, MessagePosition after, Optional<RoomMarks> marks) {
        if (!dispatcher.isRunning()) {
            return;
        }
        unfinished = true;
        try (PastReader reader = openPast(after, marks)) {
            for (Optional<List<RoomMessage>> next = reader.next(lastPosition);
                    next.isPresent();
                    next = reader.next(lastPosition)) {
                for (RoomMessage message : next.get()) {
                    if (MessagePosition.of(message).compareTo(after) > 0
                            && !dispatcher.deliver(subscription, message)) {
                        return; // the client is closing
                    }
                }
            }
            reader.reachedPresent();
        }
        saveProgress(subscription);
        unfinished = false;
    }

    /**
     * Opens the history for the messages after a position. The marks of a saved position may be older than it. The reader then
     * begins at the marks, so that it refuses replays of the frames between the two; the caller skips those frames.
     */
    private PastReader openPast(MessagePosition after, Optional<RoomMarks> marks) {
        Optional<RoomMarks> before = marks.filter(stored -> isHandled(stored.position(), after));
        long begin = before.map(RoomMarks::position).orElse(after.position() - 1);
        return new PastReader(history, dispatcher, codec.past(before.map(RoomMarks::replays)), Math.max(0, begin));
    }

    private void saveProgress(RoomSubscription subscription) {
        subscription.savePosition(MessagePosition.endOf(lastPosition));
        codec.marks().ifPresent(replays -> subscription.saveMarks(new RoomMarks(lastPosition, replays)));
    }

    /** Returns whether all messages at a position were handled by a reader that continues after another position. */
    private static boolean isHandled(long position, MessagePosition after) {
        return position < after.position() || (position == after.position() && after.isEnd());
    }

    /** Returns the messages between a position and now. May be called on any thread. */
    MessageHistory read(From from) {
        Optional<PositionStore> saved = openSaved(from);
        try {
            Optional<RoomMarks> marks = marksOf(saved); // first, or a subscription could move them past the position
            long last = history.last();
            MessagePosition after =
                    startOf(from, saved, clock.instant().minus(from.ago())).orElse(MessagePosition.endOf(last));
            PastReader reader = openPast(after, marks);
            return new MessageHistory(
                    reader, after, OptionalLong.of(last), from.maxAge().map(clock.instant()::minus));
        } finally {
            saved.ifPresent(PositionStore::close);
        }
    }

    @Override
    public void close(ClientException reason) {
        sender.close(reason);
    }
}
