package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The ledger that follows the end of the log. Its monitor guards all of a client's state about the queue. Thread-safe. */
public final class LiveLedger {
    private final SerialTask reviews;
    private final LeaseClock clock;

    @GuardedBy("this")
    private final List<LedgerObserver> observers = new ArrayList<>();

    @GuardedBy("this")
    private final List<Runnable> deferred = new ArrayList<>();

    @GuardedBy("this")
    private QueueLedger ledger;

    @GuardedBy("this")
    private CompletableFuture<Boolean> becameCurrent = new CompletableFuture<>();

    @GuardedBy("this")
    private boolean isCurrent;

    @GuardedBy("this")
    private Optional<ClientException> closed = Optional.empty();

    /** Written by the thread of the link, which must not wait for the monitor. */
    private volatile long listeningSince = LeaseClock.NEVER;

    public LiveLedger(QueueHost host, QueueCheckpoints checkpoints) {
        this.ledger = checkpoints.emptyLedger();
        this.reviews = host.task(this::review);
        this.clock = new LeaseClock(host.runtime(), reviews::request);
    }

    /** Adds observers, which are called in this order. */
    public synchronized void observe(List<LedgerObserver> added) {
        observers.addAll(added);
    }

    /** Returns the state, which the caller may use for as long as it holds the monitor. */
    @SuppressWarnings("GuardedBy")
    public LedgerState state() {
        assert Thread.holdsLock(this);
        return ledger.state();
    }

    public synchronized long position() {
        return state().position();
    }

    public LeaseClock clock() {
        return clock;
    }

    /** Returns whether the ledger has reached the end of the log since it was replaced. */
    public synchronized boolean isCurrent() {
        return isCurrent;
    }

    /** Returns the event that the ledger is current, or closed. */
    synchronized CompletableFuture<Boolean> whenCurrent() {
        return becameCurrent.copy();
    }

    /** Notes that the ledger is not current until a reading of the log ends. */
    public synchronized void outdate() {
        becameCurrent = isCurrent && closed.isEmpty() ? new CompletableFuture<>() : becameCurrent;
        isCurrent = false;
    }

    /** Returns the time since which the end of the log is followed without an outage; {@link LeaseClock#NEVER} during one. */
    public long listeningSince() {
        return listeningSince;
    }

    public boolean isListening() {
        return listeningSince != LeaseClock.NEVER;
    }

    void setListening(boolean isListening) {
        listeningSince = isListening ? Math.min(listeningSince, clock.now()) : LeaseClock.NEVER;
    }

    /** Asks the observers to review their work. Never blocks. */
    public void wake() {
        reviews.request();
    }

    /** Runs an action of an observer on the same thread, once the monitor is released. */
    synchronized void defer(Runnable action) {
        deferred.add(action);
    }

    private void review() {
        tell(LedgerObserver::review).forEach(Runnable::run);
    }

    /** Calls the observers, and returns what they have deferred. */
    private synchronized List<Runnable> tell(Consumer<LedgerObserver> event) {
        if (closed.isEmpty()) {
            observers.forEach(event);
        }
        List<Runnable> actions = List.copyOf(deferred);
        deferred.clear();
        return actions;
    }

    void replace(QueueLedger next, Optional<StoredCheckpoint> origin, List<StoredCheckpoint> unreadable) {
        List<Runnable> actions;
        synchronized (this) {
            ledger = next;
            outdate();
            setListening(false);
            actions = tell(observer -> observer.replaced(origin, unreadable));
        }
        actions.forEach(Runnable::run);
    }

    QueueLedger.Admission apply(StoredFrame frame, Optional<QueueBatch> batch) {
        QueueLedger.FrameEffect effect;
        List<Runnable> actions;
        synchronized (this) {
            effect = ledger.apply(frame.bytes(), batch);
            Optional<QueueBatch> counted = batch.filter(any -> effect.admission() == QueueLedger.Admission.COUNTED);
            actions = tell(observer -> observer.applied(frame, counted, effect));
        }
        actions.forEach(Runnable::run);
        wake();
        return effect.admission();
    }

    void reachedEnd() {
        List<Runnable> actions = List.of();
        synchronized (this) {
            if (!isCurrent) {
                isCurrent = true;
                CompletableFuture<Boolean> event = becameCurrent;
                defer(() -> event.complete(true));
                actions = tell(LedgerObserver::caughtUp);
            }
        }
        actions.forEach(Runnable::run);
    }

    public synchronized boolean isClosed() {
        return closed.isPresent();
    }

    /** Throws the reason for which the queue was closed, if it was. */
    public synchronized void requireOpen() {
        if (closed.isPresent()) {
            throw closed.get();
        }
    }

    /** Calls no observer any more. */
    public synchronized void close(ClientException reason) {
        closed = Optional.of(reason);
        becameCurrent.complete(true);
    }
}
