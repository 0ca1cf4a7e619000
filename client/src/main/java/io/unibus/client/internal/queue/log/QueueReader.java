package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.http.QueueStorage;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.receive.LaneFollower;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.Subject;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds the {@link LiveLedger}: from a checkpoint, then from pages of the log, then from what the bus delivers. It skips no
 * position, and begins anew when the log was trimmed ahead of it or restored. If the log has lost a frame that it needs,
 * it ends the room. Thread-safe; closed by its queue.
 *
 * <pre>
 *               granted              read to the end                audit
 * DISCONNECTED ────────▶ CONNECTED ─────────────────▶ FOLLOWING ─────────────────▶ AUDITING
 *                            │                            ▲      read to the end    │  ▲
 *                            │                            └─────────────────────────┘  │
 *                            └───────────── read to the end, and an audit is due ──────┘
 * </pre>
 *
 * <p>{@link #disconnected} and {@link #granted} apply in each state. A reading changes the state only if it began on the present
 * connection. Pages are read in each state, since they need no bus.
 */
public final class QueueReader implements LaneFollower {
    /** The size of delivered frames that wait, beyond which further ones are read from the log. */
    private static final int MAX_WAITING_BYTES = 4 << 20;

    private static final int FRAME_OVERHEAD = 128;

    private enum State {
        /** The bus delivers nothing. */
        DISCONNECTED,
        /** The connection is new, so the log may be another. Delivered frames wait. */
        CONNECTED,
        /** The log continues the ledger, which takes the frames that the bus delivers. */
        FOLLOWING,
        /** The log is the same, but the ledger may have begun at a false checkpoint. Delivered frames wait. */
        AUDITING
    }

    private record Delivered(StoredFrame frame, long arrivedAt) {
        int size() {
            return frame.bytes().length + FRAME_OVERHEAD;
        }
    }

    /** A wait until the ledger has a position, or until a later reading of the log has ended without it. */
    private record PositionWaiter(long position, CompletableFuture<Boolean> event) {}

    private final QueueHost host;
    private final ClientRuntime runtime;
    private final LiveLedger live;
    private final QueueFrameOpener frames;
    private final QueueCheckpoints checkpoints;
    private final SerialTask task;
    private final SerialTask probe;
    private final AtomicBoolean maySkip = new AtomicBoolean();

    @GuardedBy("this")
    private final ArrayDeque<Delivered> delivered = new ArrayDeque<>();

    @GuardedBy("this")
    private final List<PositionWaiter> waiters = new ArrayList<>();

    @GuardedBy("this")
    private int waitingBytes;

    @GuardedBy("this")
    private State state = State.DISCONNECTED;

    /** The number of connections so far. */
    @GuardedBy("this")
    private long connectionGeneration;

    @GuardedBy("this")
    private boolean isReadingDue;

    @GuardedBy("this")
    private boolean isAuditDue;

    /** The position at which the ledger began; empty while it must begin anew. Used only by the task, as are the next fields. */
    private OptionalLong origin = OptionalLong.empty();

    /** The bytes of the last frame that the ledger has applied. */
    private byte @Nullable [] anchor;

    /** The position of the last frame that was needed and is gone; 0 if there was none. */
    private long lostPosition;

    /** The checkpoints that the node listed when the ledger began. */
    private List<StoredCheckpoint> listed = List.of();

    private int lateAnswers;
    private boolean hasLostCheckpoint;
    private boolean hasOnlyUnreadableCheckpoints;
    private boolean hasWarned;

    public QueueReader(QueueHost host, LiveLedger live, QueueFrameOpener frames, QueueCheckpoints checkpoints) {
        this.host = host;
        this.runtime = host.runtime();
        this.live = live;
        this.frames = frames;
        this.checkpoints = checkpoints;
        this.task = host.task(this::follow);
        this.probe = host.task(this::probe);
    }

    @Override
    public void arrived(BusMessage message) {
        Delivered next = new Delivered(
                new StoredFrame(
                        message.position(),
                        message.storedAt().orElseGet(runtime::instant),
                        message.id(),
                        message.bytes()),
                runtime.nanoTime());
        synchronized (this) {
            if (state != State.DISCONNECTED && waitingBytes + next.size() <= MAX_WAITING_BYTES) {
                delivered.add(next);
                waitingBytes += next.size();
            } else {
                isReadingDue = true;
            }
        }
        task.request();
    }

    @Override
    public synchronized void disconnected() {
        state = State.DISCONNECTED;
        live.setListening(false);
        dropDelivered(Long.MAX_VALUE);
    }

    @Override
    public void granted() {
        synchronized (this) {
            state = State.CONNECTED;
            connectionGeneration++;
        }
        checkEnd();
    }

    /** Starts the first reading, unless a grant has done so. */
    public void start() {
        synchronized (this) {
            isReadingDue |= connectionGeneration == 0;
        }
        task.request();
    }

    /** Lets the next reading begin at the newest checkpoint, if that is ahead of the ledger. */
    public void skipAhead() {
        maySkip.set(true);
    }

    /** Starts reading everything that the log has now. Never blocks. */
    public void checkEnd() {
        synchronized (this) {
            isReadingDue = true;
        }
        task.request();
    }

    /** Asks a node in the background whether frames are missing. Those that the bus delivers do not wait for the answer. */
    public void probeEnd() {
        probe.request();
    }

    private void probe() {
        long before = live.position();
        long last = live.isClosed() ? before : host.pages().range().last();
        if (last != before) {
            var unused = readUpTo(last > before ? last : Long.MAX_VALUE);
        }
    }

    /** Returns the event that the ledger has the frame at a position, or that the log turned out not to have it. */
    CompletableFuture<Boolean> readUpTo(long position) {
        PositionWaiter waiter = new PositionWaiter(position, new CompletableFuture<>());
        synchronized (this) {
            waiters.add(waiter);
        }
        task.request();
        return waiter.event();
    }

    /** Returns the event that the ledger has all that the log has now. */
    public CompletableFuture<Boolean> catchUp() {
        return readUpTo(Long.MAX_VALUE);
    }

    /** Recomputes the ledger in the background, unless it began where the log does. Returns the event that this is done. */
    CompletableFuture<Boolean> audit() {
        synchronized (this) {
            isAuditDue = true;
            state = state == State.FOLLOWING ? State.AUDITING : state;
        }
        return catchUp();
    }

    /**
     * Waits until the ledger has all that the log has now.
     *
     * @throws UnreachableException when nothing could be read for half a minute
     */
    public void awaitEnd() {
        await(this::catchUp);
    }

    /** Waits like {@link #awaitEnd}, but a reading that is under way will do. */
    public void awaitCurrent() {
        await(live::whenCurrent);
    }

    private void await(Supplier<CompletableFuture<Boolean>> event) {
        live.requireOpen();
        AtomicLong reached = new AtomicLong(live.position());
        BoundedWaits.awaitRead(
                runtime,
                event.get(),
                "queue " + host.epochs().room(),
                () -> reached.getAndSet(live.position()) != reached.get()
                        || host.pages().isReading()
                        || checkpoints.isDownloading());
        live.requireOpen();
    }

    /** Takes the delivered frames before it asks a node, so that leases are renewed also while requests fail. */
    private void follow() {
        long until = lastDelivered();
        for (Optional<Delivered> next = nextDelivered(live.position());
                next.isPresent() && live.position() < until && !live.isClosed();
                next = nextDelivered(live.position())) {
            apply(next.get().frame(), next.get().arrivedAt());
        }
        long position = live.position();
        completeWaiters(
                waiter -> waiter.position() <= position || waiter.event().isDone());
        if (live.isClosed()) {
            close();
        } else if (needsReading(position)) {
            read();
        }
    }

    private synchronized long lastDelivered() {
        return delivered.stream()
                .mapToLong(next -> next.frame().position())
                .max()
                .orElse(0);
    }

    private synchronized Optional<Delivered> nextDelivered(long position) {
        if (!isFollowing() || origin.isEmpty()) {
            return Optional.empty();
        }
        dropDelivered(position);
        return Optional.ofNullable(delivered.peek()).filter(next -> next.frame().position() == position + 1);
    }

    /** Returns whether a node must be asked. A frame that has just arrived has requested another run. */
    private synchronized boolean needsReading(long position) {
        return isReadingDue
                || waiters.stream().anyMatch(waiter -> waiter.position() == Long.MAX_VALUE)
                || (nextDelivered(position).isEmpty()
                        && (!delivered.isEmpty() || waiters.stream().anyMatch(waiter -> waiter.position() > position)));
    }

    private synchronized boolean isFollowing() {
        return state == State.FOLLOWING;
    }

    private synchronized boolean isAuditDue() {
        return isAuditDue;
    }

    private boolean beganAfter(long position) {
        return origin.isPresent() && origin.getAsLong() > position;
    }

    private synchronized void dropDelivered(long upTo) {
        while (!delivered.isEmpty() && delivered.element().frame().position() <= upTo) {
            waitingBytes -= delivered.remove().size();
        }
    }

    private void completeWaiters(Predicate<PositionWaiter> isMet) {
        List<PositionWaiter> met = new ArrayList<>();
        synchronized (this) {
            waiters.removeIf(waiter -> isMet.test(waiter) && met.add(waiter));
        }
        met.forEach(waiter -> waiter.event().complete(true));
    }

    private void read() {
        long generation;
        long heardOf;
        Set<PositionWaiter> waitersBefore;
        synchronized (this) {
            isReadingDue = false;
            generation = connectionGeneration;
            heardOf = lastDelivered();
            waitersBefore = Set.copyOf(waiters);
        }
        try {
            readToEnd();
            if (live.position() < heardOf) {
                allowForLateNode();
            }
        } catch (RuntimeException e) {
            checkEnd();
            throw e;
        }
        lateAnswers = 0;
        live.reachedEnd();
        synchronized (this) {
            if (state != State.DISCONNECTED && connectionGeneration == generation) {
                state = isAuditDue ? State.AUDITING : State.FOLLOWING;
            }
            dropDelivered(heardOf);
            live.setListening(isFollowing());
        }
        live.wake();
        completeWaiters(waitersBefore::contains);
    }

    private void allowForLateNode() {
        if (lateAnswers++ < HistoryPages.MAX_LATE_ANSWERS) {
            throw new UnreachableException("the node does not know the end of the queue yet");
        }
    }

    private void readToEnd() {
        if (isAuditDue()) {
            long beginning = host.pages().range().beginning();
            if (beganAfter(beginning) && lostPosition <= beginning) { // a log with a hole cannot be read again
                load(true);
                lostPosition = live.position() < beginning ? beginning + 1 : lostPosition;
            }
            synchronized (this) {
                isAuditDue = false;
            }
        } else if (maySkip.get() && takeSkip()) {
            origin = OptionalLong.empty();
        } else if (origin.isPresent() && isFollowing() && host.pages().range().last() == live.position()) {
            return; // which spares the download of the anchor
        } else if (anchor == null && beganAfter(0)) {
            origin = OptionalLong.empty(); // no frame can show that the log is still that of its checkpoint
        }
        if (origin.isEmpty() || !readPages()) {
            origin = OptionalLong.empty();
            load(false);
            if (!readPages()) {
                throw whyLogEnds();
            }
        }
    }

    /** Returns whether a checkpoint is ahead of the ledger. Keeps the permission to skip if no node answers. */
    private boolean takeSkip() {
        List<StoredCheckpoint> stored = host.storage().checkpoints();
        maySkip.set(false);
        return stored.stream().anyMatch(one -> one.position() > live.position());
    }

    /** Explains why the log does not continue the newest checkpoint that opens. */
    private ClientException whyLogEnds() {
        long next = live.position() + 1;
        boolean isHole = lostPosition == next && host.pages().range().beginning() < next;
        if ((isHole || hasLostCheckpoint) && listed.equals(host.storage().checkpoints())) {
            Subject queue = host.epochs().sealingState().subject();
            return new ProblemException(
                    409,
                    QueueStorage.DAMAGED,
                    "Queue " + queue + " is damaged: it has lost "
                            + (isHole ? "the frame at position " + next : "its checkpoint")
                            + ". Create a new queue, and save the remaining jobs with `unibus job salvage " + queue
                            + " NEW`.");
        }
        return hasOnlyUnreadableCheckpoints
                ? noCheckpointOpens()
                : new UnreachableException("the log of the queue was trimmed while it was read");
    }

    /** Returns a failure that does not end the room, since a member that still has the ledger may store a good checkpoint. */
    private UnreachableException noCheckpointOpens() {
        String cause = "the log of queue " + host.epochs().room() + " is trimmed, and none of its checkpoints opens."
                + " They are damaged, or the node's database was restored from a backup that is older than they are."
                + " Restore a snapshot, which holds both, or save the jobs with `unibus job salvage`";
        if (!hasWarned) {
            hasWarned = true;
            ClientLog.warn("{0}", cause); // a worker waits in no method that could throw
        }
        return new UnreachableException(cause);
    }

    /**
     * Reads up to the present end, and returns false if the log does not continue the ledger. Each page begins with the anchor,
     * since a process that was frozen during a restore may read before it notices the loss of its connection.
     */
    private boolean readPages() {
        for (long end = Long.MAX_VALUE; live.position() < end && !live.isClosed(); ) {
            long position = live.position();
            boolean checksAnchor = anchor != null;
            HistoryPage page = host.pages().after(checksAnchor ? position - 1 : position);
            if (page.last() < position) {
                allowForLateNode();
                return false;
            }
            if (checksAnchor && !beginsWithAnchor(page, position) && !isTrimmedOnSameConnection(page, position)) {
                return false;
            }
            end = Math.min(end, page.last());
            if (checksAnchor && page.frames().size() == 1 && position < end) {
                page = host.pages().after(position); // the anchor has filled the page
            }
            if (page.beginning() > position) {
                return false;
            }
            long arrivedAt = runtime.nanoTime();
            for (StoredFrame frame : page.frames()) {
                if (frame.position() == live.position() + 1 && !live.isClosed()) {
                    apply(frame, arrivedAt);
                }
            }
            if (live.position() == position && position < end && !live.isClosed()) {
                if (!host.storage().isGone(position + 1)) {
                    throw new UnreachableException(
                            "the node does not show position " + (position + 1) + " of the queue");
                }
                lostPosition = position + 1;
                return false;
            }
        }
        return true;
    }

    /** Returns whether only the anchor is gone. An audit must then keep the ledger, or it would adopt the checkpoint in question. */
    private synchronized boolean isTrimmedOnSameConnection(HistoryPage page, long position) {
        return page.beginning() == position && (state == State.FOLLOWING || state == State.AUDITING);
    }

    private boolean beginsWithAnchor(HistoryPage page, long position) {
        return page.frames().stream()
                .findFirst()
                .filter(frame -> frame.position() == position && Arrays.equals(frame.bytes(), anchor))
                .isPresent();
    }

    /** Replaces the ledger with the newest or the oldest state that can be read. */
    private void load(boolean isOldest) {
        listed = host.storage().checkpoints();
        hasLostCheckpoint = false;
        List<StoredCheckpoint> candidates = new ArrayList<>(listed);
        List<StoredCheckpoint> unreadable = new ArrayList<>();
        if (!isOldest) {
            Collections.reverse(candidates);
        } else if (host.pages().range().beginning() == 0) {
            candidates.clear();
        }
        for (StoredCheckpoint candidate : candidates) {
            QueueCheckpoints.Download found = checkpoints.downloadListed(candidate);
            hasLostCheckpoint |= found.isLost();
            Optional<QueueLedger> ledger = found.ledger();
            if (ledger.isPresent()) {
                begin(ledger.get(), Optional.of(candidate), unreadable);
                return;
            }
            unreadable.add(candidate);
        }
        begin(checkpoints.emptyLedger(), Optional.empty(), unreadable);
    }

    private void begin(QueueLedger ledger, Optional<StoredCheckpoint> from, List<StoredCheckpoint> unreadable) {
        origin = OptionalLong.of(ledger.state().position());
        anchor = null;
        hasOnlyUnreadableCheckpoints = from.isEmpty() && !unreadable.isEmpty();
        live.replace(ledger, from, unreadable);
    }

    private void apply(StoredFrame frame, long arrivedAt) {
        Optional<QueueBatch> batch = frames.batchOf(
                frame.bytes(),
                arrivedAt,
                refusal ->
                        host.reports().refused(refusal.reason(), frame.bytes(), String.valueOf(refusal.getMessage())));
        anchor = frame.bytes();
        if (live.apply(frame, batch) == QueueLedger.Admission.OTHER_STATE && beganAfter(0)) {
            var unused = audit();
        }
    }

    /** Ends all waits. Call it after the ledger was closed. */
    public void close() {
        disconnected();
        completeWaiters(any -> true);
    }
}
