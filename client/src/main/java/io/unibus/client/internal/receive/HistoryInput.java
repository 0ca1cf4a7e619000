package io.unibus.client.internal.receive;

import io.unibus.client.MessageLoss;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.codec.FramePlace;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.PositionStore;
import io.unibus.client.internal.state.RoomMarks;
import io.unibus.client.reading.ManualSubscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Receives in a room with history. One {@link HistoryCursor} follows the end for all subscribers: it takes the frames that the
 * bus delivers, and reads from the history those that it has missed. A new subscriber first reads up to it with a cursor of
 * its own. Private methods run in the tasks of the inbox, which are repeated while no node answers.
 */
public final class HistoryInput implements FrameInput {
    /** The time after which the end of the history is asked for again, when a node did not answer or was late. */
    private static final Duration CHECK_DELAY = Duration.ofMillis(500);

    private final Parts parts;
    private final HistoryCursor.Context context;
    private final MarkKeeper marks;
    private final Set<MessageSubscriber> unreleased = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isCheckScheduled = new AtomicBoolean();
    private final AtomicBoolean isBetweenLinks = new AtomicBoolean();

    /** The number of times that the history was found to have gone back. */
    private final AtomicInteger rollbacks = new AtomicInteger();

    /** The cursor at the end; empty until a frame or a subscriber says where that is. */
    private Optional<HistoryCursor> end = Optional.empty();

    /** True if a link was lost since the end was verified, so that the history may be another. */
    private boolean isInDoubt;

    /** True if a frame was decoded and not all of its messages were handled. Its marks must not be stored then. */
    private boolean isWithinFrame;

    public HistoryInput(Parts parts, HistoryPages pages) {
        this.parts = parts;
        this.context = new HistoryCursor.Context(pages, parts.codec(), parts.reports(), parts.runtime()::nanoTime);
        this.marks = new MarkKeeper(parts.room(), parts.memory(), parts.inbox(), parts.runtime());
    }

    @Override
    public void arrived(BusMessage message) {
        noteLink();
        StoredFrame frame = new StoredFrame(
                message.position(),
                message.storedAt().orElseGet(parts.runtime()::instant),
                message.id(),
                message.bytes());
        FramePlace place = FramePlace.of(frame, false, parts.runtime().nanoTime());
        int rollbacksBefore = rollbacks.get();
        parts.inbox()
                .addFrame(
                        message.bytes().length + message.id().length(),
                        ClientFailures.despiteRefusals(() -> receive(frame, place, rollbacksBefore)),
                        dropped -> checkEnd());
    }

    /** Takes a frame of the bus. One that has waited while the history went back may be gone from it, so only the history says what is there. */
    private void receive(StoredFrame frame, FramePlace place, int rollbacksBefore) {
        HistoryCursor cursor = verifiedEnd(frame.position() - 1);
        boolean mayBeGone = rollbacks.get() != rollbacksBefore;
        readUntil(cursor, mayBeGone ? frame.position() : frame.position() - 1);
        if (parts.dispatcher().isStopped()) {
            return;
        }
        if (!mayBeGone && frame.position() == cursor.position() + 1) {
            deliver(cursor, cursor.take(frame, place));
        } else if (frame.position() > cursor.position()) {
            checkEndLater();
        }
    }

    /**
     * Returns the cursor at the end, which begins at this position if there is none. If it is behind the position, it is
     * verified too: the frames that it has taken may have waited since before a restore, and pages come from after it.
     */
    private HistoryCursor verifiedEnd(long position) {
        if (end.isEmpty()) {
            end = Optional.of(
                    new HistoryCursor(context, parts.codec().followingEnd(), position, position, Optional.empty()));
            isInDoubt = false;
        }
        if (isInDoubt || end.get().needsVerification() || end.get().position() < position) {
            verify(end.get());
        }
        return end.get();
    }

    /** Returns the last position of the history. */
    private long verify(HistoryCursor cursor) {
        passGaps(cursor, parts.dispatcher().subscribers());
        HistoryCursor.Verification found = cursor.verify(true);
        isInDoubt = false;
        found.rollback().ifPresent(loss -> {
            rollbacks.incrementAndGet();
            parts.dispatcher().subscribers().forEach(subscriber -> rewind(subscriber, cursor, loss));
        });
        return found.last();
    }

    private void rewind(MessageSubscriber subscriber, HistoryCursor cursor, MessageLoss loss) {
        MessagePosition back = MessagePosition.endOf(cursor.position());
        if (subscriber.rewindsTo(back)) {
            parts.dispatcher().deliverLoss(subscriber, loss, back, cursor.anchor());
        }
    }

    private void passGaps(HistoryCursor cursor, List<MessageSubscriber> subscribers) {
        cursor.takeGaps().forEach(gap -> subscribers.forEach(subscriber -> pass(subscriber, gap)));
    }

    private void pass(MessageSubscriber subscriber, HistoryGap gap) {
        MessagePosition behind = MessagePosition.endOf(gap.through());
        if (subscriber.awaits(behind)) {
            Optional<MessageLoss> loss = gap.loss().filter(any -> !subscriber.skipsAllBefore(gap.nextStoredAt()));
            if (loss.isPresent()) {
                parts.dispatcher().deliverLoss(subscriber, loss.get(), behind, gap.anchor());
            } else {
                subscriber.passing(gap.anchor());
                subscriber.moveTo(behind);
            }
        }
    }

    private void readUntil(HistoryCursor cursor, long until) {
        while (cursor.position() < until && !parts.dispatcher().isStopped()) {
            Optional<List<DecodedMessage>> frame = cursor.next(until);
            deliver(cursor, frame.orElse(List.of()));
            if (frame.isEmpty()) {
                return;
            }
        }
    }

    private void deliver(HistoryCursor cursor, List<DecodedMessage> messages) {
        List<MessageSubscriber> subscribers = parts.dispatcher().subscribers();
        passGaps(cursor, subscribers);
        subscribers.forEach(subscriber -> subscriber.passing(cursor.anchor()));
        isWithinFrame = true;
        if (parts.dispatcher().deliver(messages, subscribers)) {
            subscribers.forEach(subscriber -> subscriber.advanceTo(MessagePosition.endOf(cursor.position())));
            isWithinFrame = false;
            marks.saveSoon(this::save);
        }
    }

    private void save() {
        end.filter(cursor -> !isWithinFrame).ifPresent(cursor -> {
            parts.codec().marks().ifPresent(replays -> marks.store(new RoomMarks(cursor.position(), replays)));
            parts.dispatcher().subscribers().forEach(this::saveContext);
        });
    }

    private void saveContext(MessageSubscriber subscriber) {
        end.filter(cursor -> !isWithinFrame)
                .ifPresent(cursor ->
                        subscriber.saveContext(cursor.position(), parts.codec().marks(), cursor.anchor()));
    }

    @Override
    public void disconnected() {
        isBetweenLinks.set(true);
        parts.inbox().add(() -> isInDoubt = true);
    }

    @Override
    public void granted() {
        noteLink();
        checkEnd();
    }

    /** Puts the end in doubt again on a new link, since a restore may have followed what was verified without one. */
    private void noteLink() {
        if (isBetweenLinks.compareAndSet(true, false)) {
            parts.inbox().add(() -> isInDoubt = true);
        }
    }

    @Override
    public void checkEnd() {
        parts.inbox().add(this::readToEnd);
    }

    /** Reads what the bus has not delivered. If no node answers, the frames that it does deliver need not wait for one. */
    private void readToEnd() {
        try {
            end.filter(cursor -> !parts.dispatcher().subscribers().isEmpty())
                    .filter(cursor -> isInDoubt || !cursor.restsAfterLargeFrame())
                    .ifPresent(cursor -> readUntil(cursor, verify(cursor)));
        } catch (UnreachableException | ProblemException e) {
            ClientLog.debug("cannot read the history of room {0} yet: {1}", parts.room(), e.getMessage());
            checkEndLater();
        }
    }

    private void checkEndLater() {
        if (isCheckScheduled.compareAndSet(false, true)) {
            parts.runtime().schedule(CHECK_DELAY, () -> {
                isCheckScheduled.set(false);
                checkEnd();
            });
        }
    }

    @Override
    public Runnable subscribe(
            ReadStart start, Consumer<DecodedMessage> handler, Optional<Consumer<MessageLoss>> onLoss) {
        Optional<PositionStore> saved = openSaved(start);
        MessageSubscriber subscriber = MessageSubscriber.automatic(handler, onLoss, start, saved, parts.ofSubscriber());
        begin(subscriber, start, saved);
        return () -> close(subscriber);
    }

    @Override
    public ManualSubscription subscribeManually(
            ReadStart start, Predicate<DecodedMessage> handler, Optional<Predicate<MessageLoss>> onLoss) {
        Optional<PositionStore> saved = openSaved(start);
        MessageSubscriber subscriber = MessageSubscriber.manual(handler, onLoss, start, saved, parts.ofSubscriber());
        begin(subscriber, start, saved);
        return new ManualSubscription() {
            @Override
            public void resume() {
                parts.inbox().add(() -> HistoryInput.this.resume(subscriber));
            }

            @Override
            public void confirm(long count) {
                subscriber.confirm(count);
            }

            @Override
            public void close() {
                HistoryInput.this.close(subscriber);
            }
        };
    }

    private void begin(MessageSubscriber subscriber, ReadStart start, Optional<PositionStore> saved) {
        try {
            CatchUp catchUp = new CatchUp(subscriber, new ReaderOrigin(context, start, saved, parts));
            catchUp.fixOrigin();
            unreleased.add(subscriber);
            parts.inbox().add(ClientFailures.despiteRefusals(catchUp::run));
        } catch (RuntimeException e) {
            subscriber.release();
            throw e;
        }
    }

    /** Makes a paused subscriber catch up like a new one. */
    private void resume(MessageSubscriber subscriber) {
        subscriber.resume().ifPresent(reached -> {
            parts.dispatcher().subscribers().remove(subscriber);
            CatchUp catchUp = new CatchUp(subscriber, new ReaderOrigin(context, reached, subscriber.anchor(), parts));
            parts.inbox().add(ClientFailures.despiteRefusals(catchUp::run));
        });
    }

    private void close(MessageSubscriber subscriber) {
        if (subscriber.close()) {
            parts.inbox().addCleanup(() -> release(subscriber));
        }
    }

    private Optional<PositionStore> openSaved(ReadStart start) {
        return start.savedAs().map(name -> parts.memory().positions(parts.room(), name));
    }

    private void release(MessageSubscriber subscriber) {
        if (parts.dispatcher().subscribers().remove(subscriber)) {
            saveContext(subscriber);
        }
        if (unreleased.remove(subscriber)) {
            subscriber.release();
        }
    }

    /** Brings a new subscriber from where it begins to the cursor at the end. */
    private final class CatchUp {
        private final MessageSubscriber subscriber;
        private final ReaderOrigin origin;
        private Optional<HistoryCursor> own = Optional.empty();
        private boolean hasReadFrame;

        CatchUp(MessageSubscriber subscriber, ReaderOrigin origin) {
            this.subscriber = subscriber;
            this.origin = origin;
        }

        /** Fixes where the subscriber begins, if a node answers, so that all messages after this call count. */
        void fixOrigin() {
            try {
                origin.fix();
                origin.saveIfFirst();
            } catch (UnreachableException e) {
                ClientLog.debug("cannot read the history of room {0} yet: {1}", parts.room(), e.getMessage());
            }
        }

        void run() {
            if (!isOver()) {
                HistoryCursor cursor = ownCursor();
                long last = verifyOwn(cursor);
                HistoryCursor shared = verifiedEnd(Math.max(cursor.position(), Math.min(origin.last(), last)));
                readUntil(shared, cursor.position());
                readPast(cursor, shared.position());
                if (!isOver()) {
                    join(cursor, shared, last);
                }
            }
            own.ifPresent(HistoryCursor::close);
        }

        private boolean isOver() {
            return subscriber.isClosed()
                    || subscriber.isPaused()
                    || parts.dispatcher().isStopped();
        }

        private HistoryCursor ownCursor() {
            if (own.isEmpty()) {
                end.ifPresent(shared -> origin.nowIs(shared.position()));
                origin.fix();
                own = Optional.of(origin.openCursor());
                subscriber.moveTo(origin.after());
            }
            return own.get();
        }

        /** Returns the last position of the history. Each try asks again, since a restore may have ended the one before. */
        private long verifyOwn(HistoryCursor cursor) {
            passOwnGaps(cursor);
            HistoryCursor.Verification found = cursor.verify(origin.wasSaved());
            found.rollback().ifPresent(loss -> rewind(subscriber, cursor, loss));
            return found.last();
        }

        private void passOwnGaps(HistoryCursor cursor) {
            for (HistoryGap gap : cursor.takeGaps()) {
                pass(subscriber, !hasReadFrame && origin.precedesBeginning(gap) ? gap.withoutLoss() : gap);
            }
        }

        private void readPast(HistoryCursor cursor, long until) {
            for (boolean hasMore = true; hasMore && !isOver(); ) {
                Optional<List<DecodedMessage>> frame = cursor.next(until);
                hasMore = frame.isPresent();
                passOwnGaps(cursor);
                hasReadFrame |= hasMore;
                subscriber.passing(cursor.anchor());
                if (parts.dispatcher().deliver(frame.orElse(List.of()), List.of(subscriber))) {
                    subscriber.advanceTo(MessagePosition.endOf(cursor.position()));
                }
            }
        }

        private void join(HistoryCursor cursor, HistoryCursor shared, long known) {
            if (cursor.contradicts(shared)) {
                verify(shared);
                verifyOwn(cursor);
            }
            if (cursor.position() != shared.position()) {
                isInDoubt = true;
                throw new UnreachableException("the node does not know the end of the history yet");
            }
            shared.learnFrom(cursor);
            parts.dispatcher().subscribers().add(subscriber);
            saveContext(subscriber);
            // After the frames that the bus has brought meanwhile.
            parts.inbox().add(ClientFailures.despiteRefusals(() -> readUntil(verifiedEnd(known), known)));
        }
    }

    @Override
    public HistoryScan read(ReadStart start) {
        Optional<PositionStore> saved = openSaved(start);
        try {
            ReaderOrigin origin = new ReaderOrigin(context, start, saved, parts);
            origin.fix();
            return new HistoryScan(
                    origin.openCursor(),
                    origin.after(),
                    origin.wasSaved(),
                    origin.last(),
                    start.maxAge().map(parts.runtime().instant()::minus),
                    parts.runtime(),
                    parts.dispatcher()::isStopped);
        } finally {
            saved.ifPresent(PositionStore::close);
        }
    }

    @Override
    public void finish() {
        if (marks.isDue()) {
            save();
        }
        unreleased.forEach(MessageSubscriber::release);
        unreleased.clear();
        end.ifPresent(HistoryCursor::close);
    }
}
