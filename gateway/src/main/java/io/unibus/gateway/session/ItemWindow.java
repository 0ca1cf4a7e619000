package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.Item;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Sends the items of one stream, at most a window ahead of the program's acknowledgements. A source that can wait uses {@link
 * #put}; another one uses {@link #offer}, whose items wait in a backlog. Thread-safe. Only the outlet is called with its lock.
 */
public final class ItemWindow {
    /** The backlog at which a source should pause. It is large, because going on costs requests. */
    private static final long PAUSE_BYTES = 8L << 20;

    /** The backlog at which a stream whose source cannot pause fails. */
    private static final long MAX_BYTES = 16L << 20;

    private static final long LONGEST_WAIT_MILLIS = 60_000;

    private final Json stream;
    private final Outlet outlet;
    private final GatewayLimits limits;
    private final Consumer<GatewayException> abort;

    @GuardedBy("this")
    private final ArrayDeque<Item> backlog = new ArrayDeque<>(0);

    /** The sizes of the items that were sent and are not acknowledged. */
    @GuardedBy("this")
    private final ArrayDeque<Integer> inFlight = new ArrayDeque<>(0);

    @GuardedBy("this")
    private long backlogBytes;

    @GuardedBy("this")
    private long inFlightBytes;

    @GuardedBy("this")
    private long sent;

    @GuardedBy("this")
    private boolean needsAcks = true;

    @GuardedBy("this")
    private boolean isOpen;

    @GuardedBy("this")
    private boolean isClosed;

    @GuardedBy("this")
    private boolean isPaused;

    @GuardedBy("this")
    private Optional<GatewayException> failure = Optional.empty();

    @GuardedBy("this")
    private LongConsumer onAck = seq -> {};

    @GuardedBy("this")
    private Runnable onResume = () -> {};

    /** @param abort ends the request */
    ItemWindow(Json stream, Outlet outlet, GatewayLimits limits, Consumer<GatewayException> abort) {
        this.stream = stream;
        this.outlet = outlet;
        this.limits = limits;
        this.abort = abort;
    }

    /**
     * Connects a source that can pause. Call it before {@link #open}.
     *
     * @param acknowledged gets the number of items that the program has taken
     * @param resume called when the backlog is gone, after {@link #offer} has returned false
     */
    public synchronized void connect(LongConsumer acknowledged, Runnable resume) {
        onAck = acknowledged;
        onResume = resume;
    }

    /** Tells the program that the stream is in effect, and lets items pass. */
    public void open() {
        synchronized (this) {
            if (!isClosed) {
                outlet.open(stream);
            }
        }
        openSilently();
    }

    /** Opens a stream whose items are limited otherwise. */
    public void openWithoutAcks() {
        synchronized (this) {
            needsAcks = false;
        }
        open();
    }

    public void openSilently() {
        synchronized (this) {
            isOpen = true;
        }
        pump();
    }

    /** Waits for room in the window, and sends an item. Returns false if the stream has ended instead. */
    public boolean put(Item item) throws InterruptedException {
        return put(item, () -> false);
    }

    /** Sends an item like {@link #put(Item)}, unless it becomes void first. Whoever makes it so calls {@link #pump}. */
    public synchronized boolean put(Item item, BooleanSupplier isVoid) throws InterruptedException {
        while (!isClosed && !isVoid.getAsBoolean()) {
            if (hasRoom()) {
                send(item);
                return true;
            }
            wait(LONGEST_WAIT_MILLIS);
        }
        return false;
    }

    /** Tells the program that an incoming stream has no further item. */
    public synchronized void endItems() {
        if (!isClosed) {
            outlet.end(stream);
        }
    }

    /** Sends an item now or later, and returns false if the source should pause. */
    public synchronized boolean offer(Item item) {
        if (isClosed || failure.isPresent()) {
            return false;
        }
        if (backlog.isEmpty() && hasRoom()) {
            send(item);
            return true;
        }
        backlog.add(item);
        countBacklog(item.weight());
        isPaused = backlogBytes >= PAUSE_BYTES || limits.isBacklogFull();
        return !isPaused;
    }

    /** Sends an item of a source that cannot pause, and fails the stream as {@code too-slow} if too much waits. */
    public void offerOrFail(Item item) {
        synchronized (this) {
            if (offer(item) || failure.isPresent() || (backlogBytes < MAX_BYTES && !limits.isBacklogFull())) {
                return;
            }
        }
        failAfterBacklog(tooSlow());
    }

    public static GatewayException tooSlow() {
        return new GatewayException(
                "too-slow",
                "more came than was taken and acknowledged, so later items are lost: begin again; a room with history loses nothing");
    }

    /** Takes no further item, and ends the request once those that wait were sent. */
    void failAfterBacklog(GatewayException error) {
        synchronized (this) {
            failure = failure.or(() -> Optional.of(error));
        }
        pump();
    }

    /** Opens the window up to one item, and confirms the items up to the same or an earlier one. */
    void ack(long seq, long confirmed) {
        long taken;
        LongConsumer acknowledged;
        synchronized (this) {
            taken = Math.min(seq, sent);
            while (!inFlight.isEmpty() && sent - inFlight.size() < taken) {
                inFlightBytes -= inFlight.remove();
            }
            acknowledged = onAck;
        }
        acknowledged.accept(Math.min(taken, confirmed));
        pump();
    }

    /** Sends what may be sent, and wakes the source. */
    public void pump() {
        Optional<GatewayException> due;
        Runnable resume = () -> {};
        synchronized (this) {
            while (!backlog.isEmpty() && hasRoom()) {
                countBacklog(-backlog.element().weight());
                send(backlog.remove());
            }
            notifyAll();
            due = backlog.isEmpty() || !isOpen ? failure : Optional.empty();
            if (isPaused && backlog.isEmpty() && !isClosed) {
                isPaused = false;
                resume = onResume;
            }
        }
        due.ifPresentOrElse(abort, resume);
    }

    @GuardedBy("this")
    private boolean hasRoom() {
        return isOpen
                && inFlight.size() < GatewayLimits.WINDOW_ITEMS
                && inFlightBytes < GatewayLimits.WINDOW_BYTES
                && !outlet.isCongested();
    }

    @GuardedBy("this")
    private void send(Item item) {
        if (needsAcks) {
            inFlight.add(item.bytes());
            inFlightBytes += item.bytes();
        }
        outlet.item(stream, ++sent, item.value());
    }

    @GuardedBy("this")
    private void countBacklog(long bytes) {
        backlogBytes += bytes;
        limits.addBacklog(bytes);
    }

    /** Drops what waits, and sends nothing from now on. */
    public synchronized void close() {
        isClosed = true;
        backlog.clear();
        countBacklog(-backlogBytes);
        notifyAll();
    }
}
