package io.unibus.client.internal.receive;

import io.unibus.client.ClientException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.codec.FramePlace;
import io.unibus.client.internal.codec.HistoryDecoder;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.frame.FrameRefusedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads a whole history and follows its end, in a task of its own that waits for no handler of the program. It judges each
 * frame by the rules for past frames, also one that the bus delivers, so all followers get the same messages whenever they read.
 * Thread-safe; closed by its creator. Its reader is called, and its futures are completed, without its lock.
 */
public final class HistoryFollower implements LaneFollower {
    /** The size of delivered frames that wait, beyond which further ones are read from the history. */
    private static final int MAX_WAITING_BYTES = 4 << 20;

    private static final int FRAME_OVERHEAD = 128;

    /** The user of a history. Its methods are called one after another, and must not block. */
    public interface Reader {
        /** Takes the messages of the next frame. */
        void read(List<DecodedMessage> messages);

        /** Handles that the frames up to a position have left the history. */
        void expired(long position);

        /** Handles that everything was read that the history had a moment ago. */
        void reachedEnd();

        /** Handles that the history has gone back. It is read from its beginning again. */
        void wentBack();
    }

    private record Delivered(StoredFrame frame, FramePlace place) {
        int size() {
            return frame.bytes().length + FRAME_OVERHEAD;
        }
    }

    private final HistoryCursor.Context context;
    private final ClientRuntime runtime;
    private final Reader reader;
    private final SerialTask task;
    private final ArrayDeque<Delivered> delivered = new ArrayDeque<>();
    private final NavigableMap<Long, CompletableFuture<Boolean>> wanted = new TreeMap<>();
    private int waitingBytes;
    private long reached;

    /** The numbers of the last check of the history's end that was asked for, and that was made. */
    private long checkAsked = 1;

    private long checkMade;

    /** The check before which the history may be another than the one that was read. */
    private long checkNeeded = 1;

    private boolean isBetweenLinks = true;
    private OptionalLong liveSince = OptionalLong.empty();
    private Optional<ClientException> closed = Optional.empty();

    /** Used only by the task, as is the next field. */
    private Optional<HistoryCursor> cursor = Optional.empty();

    private int lateAnswers;

    /** @param onFailure receives a failure that must end the room */
    public HistoryFollower(FrameInput.Parts parts, HistoryPages pages, Reader reader, Consumer<Throwable> onFailure) {
        this.runtime = parts.runtime();
        this.context = new HistoryCursor.Context(pages, parts.codec(), parts.reports(), runtime::nanoTime);
        this.reader = reader;
        this.task = new SerialTask(
                runtime, ClientRuntime.Work.CALLS, ClientFailures.despiteRefusals(this::follow), onFailure);
    }

    @Override
    public void arrived(BusMessage message) {
        StoredFrame frame = new StoredFrame(
                message.position(), message.storedAt().orElseGet(runtime::instant), message.id(), message.bytes());
        Delivered next = new Delivered(frame, FramePlace.of(frame, true, runtime.nanoTime()));
        synchronized (this) {
            if (isBetweenLinks || waitingBytes + next.size() > MAX_WAITING_BYTES) {
                checkAsked++;
            } else {
                delivered.add(next);
                waitingBytes += next.size();
            }
        }
        task.request();
    }

    @Override
    public synchronized void disconnected() {
        isBetweenLinks = true;
        liveSince = OptionalLong.empty();
        dropDelivered(Long.MAX_VALUE);
    }

    @Override
    public void granted() {
        synchronized (this) {
            isBetweenLinks = false;
            doubt();
        }
        task.request();
    }

    private synchronized void doubt() {
        checkNeeded = ++checkAsked;
        liveSince = OptionalLong.empty();
    }

    /**
     * Returns the nano time at which the end of the history was first reached on the present link; empty without a link, and until
     * then. It is set before the reader hears of that end.
     */
    public synchronized OptionalLong liveSince() {
        return liveSince;
    }

    /** Asks a node in the background where the history begins and ends, and reads up to there. Never blocks. */
    public void checkEnd() {
        askForCheck();
    }

    private long askForCheck() {
        long number;
        synchronized (this) {
            number = ++checkAsked;
        }
        task.request();
        return number;
    }

    /**
     * Waits until the reader has all that the history has now.
     *
     * @throws UnreachableException when nothing could be read for that long
     */
    public void awaitEnd(Duration timeout) {
        long check = askForCheck();
        for (long before = reached(); !runtime.await(() -> isOver(check), timeout); before = reached()) {
            if (reached() == before && !isReading()) {
                throw new UnreachableException("cannot read the history of room "
                        + context.pages().room() + ": " + runtime.retries().describeOr("no node answers"));
            }
        }
        synchronized (this) {
            if (closed.isPresent()) {
                throw closed.get();
            }
        }
    }

    /** Returns whether a part of the history is being downloaded, which takes long on a slow network. */
    public boolean isReading() {
        return context.pages().isReading();
    }

    private synchronized boolean isInDoubt() {
        return checkMade < checkNeeded || isBetweenLinks;
    }

    private synchronized boolean isOver(long check) {
        return checkMade >= check || closed.isPresent();
    }

    private synchronized long reached() {
        return reached;
    }

    /** Returns the event that the reader has the frame at a position, or that the history turned out not to have it. */
    public CompletableFuture<Boolean> readUpTo(long position) {
        CompletableFuture<Boolean> event;
        synchronized (this) {
            if (closed.isPresent()) {
                return CompletableFuture.failedFuture(closed.get());
            }
            if (position <= reached && checkMade >= checkNeeded) {
                return CompletableFuture.completedFuture(true);
            }
            event = wanted.computeIfAbsent(position, first -> new CompletableFuture<>());
        }
        task.request();
        return event;
    }

    private void follow() {
        while (!isClosed()) {
            Optional<Delivered> next = nextDelivered();
            if (next.isPresent()) {
                pass(cursor.orElseThrow().take(next.get().frame(), next.get().place()));
            } else if (needsCheck()) {
                check();
            } else {
                return;
            }
        }
        cursor.ifPresent(HistoryCursor::close);
    }

    private synchronized Optional<Delivered> nextDelivered() {
        if (checkMade < checkNeeded) {
            return Optional.empty();
        }
        dropDelivered(reached);
        return Optional.ofNullable(delivered.peek()).filter(next -> next.frame().position() == reached + 1);
    }

    private void dropDelivered(long upTo) {
        while (!delivered.isEmpty() && delivered.element().frame().position() <= upTo) {
            waitingBytes -= delivered.remove().size();
        }
    }

    private synchronized boolean needsCheck() {
        return checkMade < checkAsked
                || (lastKnown() > reached && nextDelivered().isEmpty());
    }

    /** Returns the highest position of which a delivery or a receipt has told. */
    private long lastKnown() {
        return Math.max(
                wanted.isEmpty() ? 0 : wanted.lastKey(),
                delivered.isEmpty() ? 0 : delivered.getLast().frame().position());
    }

    private void check() {
        long check;
        long known;
        synchronized (this) {
            check = checkAsked;
            known = lastKnown();
        }
        long last = verifiedEnd();
        HistoryCursor reading = cursor.orElseThrow();
        readUntil(reading, last);
        if (reading.position() < Math.max(last, known) && lateAnswers++ < HistoryPages.MAX_LATE_ANSWERS) {
            throw new UnreachableException("the node does not know the end of the history yet");
        }
        lateAnswers = 0;
        reader.expired(reading.beginning());
        synchronized (this) {
            if (liveSince.isEmpty() && !isBetweenLinks && check >= checkNeeded) {
                liveSince = OptionalLong.of(runtime.nanoTime());
            }
        }
        reader.reachedEnd();
        synchronized (this) {
            checkMade = check;
            dropDelivered(known);
        }
        complete(Math.max(known, reading.position()));
        runtime.signal();
    }

    /** Returns the last position of the history, and leaves a cursor that belongs to it. */
    private long verifiedEnd() {
        if (cursor.isPresent()) {
            if (!isInDoubt() && cursor.get().restsAfterLargeFrame()) {
                return cursor.get().position();
            }
            HistoryCursor.Verification found = cursor.get().verify(true);
            if (!found.wentBack()) {
                return found.last();
            }
            cursor.get().close();
            cursor = Optional.empty();
            synchronized (this) {
                dropDelivered(Long.MAX_VALUE);
                doubt();
            }
            reader.wentBack();
        }
        HistoryPage range = context.pages().range();
        cursor = Optional.of(new HistoryCursor(
                context, context.codec().checking(), range.beginning(), range.beginning(), Optional.empty()));
        return range.last();
    }

    private void readUntil(HistoryCursor reading, long last) {
        for (boolean hasMore = true; hasMore && !isClosed(); ) {
            long before = reading.position();
            Optional<List<DecodedMessage>> frame;
            try {
                frame = reading.next(last);
            } finally { // a cursor that fails may have passed what has expired
                if (reading.beginning() > before) {
                    reader.expired(reading.beginning());
                }
            }
            pass(frame.orElse(List.of()));
            hasMore = frame.isPresent();
        }
    }

    private void pass(List<DecodedMessage> messages) {
        long position = cursor.orElseThrow().position();
        reader.read(messages);
        synchronized (this) {
            reached = position;
        }
        complete(position);
    }

    private void complete(long position) {
        takeWanted(position).forEach(event -> event.complete(true));
    }

    private synchronized List<CompletableFuture<Boolean>> takeWanted(long upTo) {
        Map<Long, CompletableFuture<Boolean>> due = wanted.headMap(upTo, true);
        List<CompletableFuture<Boolean>> events = new ArrayList<>(due.values());
        due.clear();
        return events;
    }

    /**
     * Reads a frame again, on the calling thread, and returns its messages; none if the history no longer has it.
     *
     * @throws ClientException when a node cannot be asked now
     */
    public List<DecodedMessage> readAgain(long position) {
        HistoryPage page = context.pages().at(position);
        if (page.last() < position && position <= reached()) {
            checkEnd(); // finds out whether the history has gone back
            throw new UnreachableException("the node does not know position " + position + " of the history yet");
        }
        if (page.frames().isEmpty() || page.frames().get(0).position() != position) {
            return List.of();
        }
        StoredFrame frame = page.frames().get(0);
        try (HistoryDecoder decoder = context.codec().checking()) {
            return decoder.decode(frame, FramePlace.of(frame, true, runtime.nanoTime()));
        } catch (FrameRefusedException e) {
            return List.of();
        }
    }

    private synchronized boolean isClosed() {
        return closed.isPresent();
    }

    /** Stops reading, and fails those who wait. */
    public void close(ClientException reason) {
        synchronized (this) {
            closed = Optional.of(reason);
            dropDelivered(Long.MAX_VALUE);
        }
        takeWanted(Long.MAX_VALUE).forEach(event -> event.completeExceptionally(reason));
        task.request(); // wipes the keys of the cursor
        runtime.signal();
    }
}
