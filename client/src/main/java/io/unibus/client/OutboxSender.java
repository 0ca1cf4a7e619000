package io.unibus.client;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages in the outboxes, one frame of each room in turn. Messages that are published while a frame is signed
 * and sent are collected in the next one. Frames are kept until the server has confirmed them. After a lost connection,
 * unconfirmed frames are sent again if receivers detect duplicates and still accept them; otherwise their outcome is
 * unknown.
 *
 * <p>One thread does all of this, except that a publisher sends a single short message itself if that needs no waiting,
 * see {@link SendSchedule}. Thread-safe; closed by {@link UnibusClient}.
 */
final class OutboxSender implements AutoCloseable {
    /** The window begins here, so that a slow network does not delay the answers to pings for seconds. */
    private static final long MIN_WINDOW = 256 << 10;

    private static final long MAX_WINDOW = 4 << 20;
    /** The number of unconfirmed frames at which the sender waits too, so that the queue of the NATS library never fills. */
    private static final int MAX_FRAMES = 512;
    /** The time within which the server should confirm a full window. */
    private static final Duration WINDOW_TIME = Duration.ofMillis(500);

    private static final Duration IDLE_LIMIT = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofMillis(20);
    /** The time within which the bus should grant the rooms again on a new connection. */
    private static final Duration GRANT_LIMIT = Duration.ofSeconds(5);

    private final BusConnection bus;
    private final Consumer<Error> onError;
    private final LinkedBlockingQueue<RoomChannel> scheduled = new LinkedBlockingQueue<>();
    private final Thread thread;

    /**
     * Guards the fields below. Not reentrant, since the program's code runs while it is held, and what that publishes must
     * not overtake the frame that is being sent.
     */
    private final Semaphore lock = new Semaphore(1);

    private final SendSchedule schedule = new SendSchedule(System::nanoTime);
    private final List<SentFrame> unconfirmed = new ArrayList<>();
    private long unconfirmedBytes;
    /** The number of unconfirmed bytes above which the sender waits for the server. */
    private long window = MIN_WINDOW;
    /** The connection that all unconfirmed frames were sent on. */
    private String generation = "";

    private volatile boolean closed;

    private record SentFrame(RoomChannel room, OutgoingFrame frame) {
        void fail(String event, Throwable cause) {
            frame.fail(new OutcomeUnknownException(
                    event + ": a message to room " + room.id() + " may or may not have been delivered", cause));
        }
    }

    /** @param onError receives an error that must end the client */
    OutboxSender(BusConnection bus, Consumer<Error> onError) {
        this.bus = bus;
        this.onError = onError;
        this.thread = new Thread(this::run, "unibus-outbox");
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Schedules sending of the messages in a room's outbox. */
    void wake(RoomChannel room) {
        if (room.markScheduled()) {
            scheduled.add(room);
        }
    }

    /** Sends a message that was just added to a room's outbox, or schedules that. Never waits. */
    void published(RoomChannel room, int messageLength) {
        if (!room.isScheduled() && !tryFinishOnThisThread(room, messageLength)) {
            wake(room);
        }
    }

    /**
     * Sends the message on the publisher's thread, if the schedule allows it. Returns false if the sender's thread must be
     * woken: to send the message, or to have it confirmed.
     */
    private boolean tryFinishOnThisThread(RoomChannel room, int messageLength) {
        if (!lock.tryAcquire()) {
            return false;
        }
        try {
            if (!schedule.isForPublisher(messageLength) || !canSendWithoutWaiting(room)) {
                return false;
            }
            boolean confirmationScheduled = !unconfirmed.isEmpty();
            room.flow().nextFrame().ifPresent(frame -> sendUnconfirmed(new SentFrame(room, frame)));
            return confirmationScheduled && schedule.nanosUntilConfirmation() > 0;
        } catch (RuntimeException | Error e) {
            failed(e);
            throw e;
        } finally {
            lock.release();
        }
    }

    private boolean canSendWithoutWaiting(RoomChannel room) {
        return !closed
                && room.flow().isConfirmedByServer()
                && room.isOpen()
                && !hasFramesOfLostConnection()
                && !isWindowFull();
    }

    private void run() {
        try {
            long idleNanos = Long.MAX_VALUE;
            while (!closed) {
                idleNanos =
                        sendAndConfirm(scheduled.poll(Math.min(idleNanos, IDLE_LIMIT.toNanos()), TimeUnit.NANOSECONDS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            failed(e);
        } finally {
            failUnconfirmed();
        }
    }

    /**
     * Sends the next frame of a room, and has the server confirm the earlier ones when that is due.
     *
     * @param room null when none has messages
     * @return the nanoseconds until there is work without a new message
     */
    private long sendAndConfirm(@Nullable RoomChannel room) throws InterruptedException {
        lock.acquire();
        try {
            if (room != null) {
                sendNext(room);
            }
            if (isWindowFull() || (room == null && schedule.nanosUntilConfirmation() == 0)) {
                confirm();
            }
            return schedule.nanosUntilConfirmation();
        } finally {
            lock.release();
        }
    }

    private void failed(Throwable failure) {
        onError.accept(
                failure instanceof Error error ? error : new AssertionError("the sender of messages failed", failure));
    }

    private void failUnconfirmed() {
        closed = true;
        lock.acquireUninterruptibly(); // a publisher holds it for one frame
        try {
            ClientClosedException reason = new ClientClosedException("the client was closed");
            unconfirmed.forEach(
                    sent -> sent.fail("the client was closed before the bus had confirmed everything", reason));
        } finally {
            lock.release();
        }
    }

    private void sendNext(RoomChannel room) throws InterruptedException {
        room.clearScheduled();
        awaitConnection();
        if (hasFramesOfLostConnection()) {
            confirm(); // earlier frames may have been lost with their connection, and go first
        }
        if (!room.isOpen()) {
            return; // which wakes this thread again once the room is open
        }
        Optional<OutgoingFrame> frame = room.flow().nextFrame();
        if (frame.isPresent()) {
            if (room.flow().isConfirmedByServer()) {
                sendUnconfirmed(new SentFrame(room, frame.get()));
            } else if (!frame.get().publishOn(bus, bus.generation())) {
                ClientLog.debug("the bus did not accept a frame of room {0}: it is sent again later", room.id());
            }
            wake(room);
        }
    }

    private void sendUnconfirmed(SentFrame sent) {
        if (unconfirmed.isEmpty()) {
            generation = bus.generation();
        }
        unconfirmed.add(sent);
        unconfirmedBytes += sent.frame().length();
        if (!sent.frame().publishOn(bus, generation)) {
            generation = ""; // so it is sent again after the earlier ones
        }
        schedule.sent();
        if (sent.room().outbox().isHalfFull()) {
            schedule.confirmNow(); // which frees its space
        }
    }

    private boolean hasFramesOfLostConnection() {
        return !unconfirmed.isEmpty() && !bus.generation().equals(generation);
    }

    private boolean isWindowFull() {
        return unconfirmedBytes > window || unconfirmed.size() >= MAX_FRAMES;
    }

    /** Returns when the server has received all frames on a single connection. */
    private void confirm() throws InterruptedException {
        boolean isFull = unconfirmedBytes > window;
        long begin = System.nanoTime();
        while (!closed && !isReceivedByServer()) {
            if (!generation.isEmpty() && bus.generation().equals(generation)) {
                Thread.sleep(RETRY.toMillis()); // the server is slow, but the connection is still the same
                continue;
            }
            failIf(sent -> !sent.frame().isRepeatable());
            if (unconfirmed.isEmpty()) {
                break;
            }
            awaitConnection();
            String next = bus.generation();
            awaitGrants(next);
            if (!next.isEmpty() && bus.generation().equals(next)) { // otherwise the connection was lost again
                failIf(sent -> !sent.room().isOpenOn(next) || !sent.frame().isRepeatable()); // after a long wait
                sendAgain(next);
            }
        }
        if (!closed) {
            schedule.confirmed(
                    unconfirmed.stream().anyMatch(sent -> sent.frame().isAwaited()));
            unconfirmed.forEach(sent -> sent.frame().complete(Receipt.HANDED_OVER));
            unconfirmed.clear();
            unconfirmedBytes = 0;
            if (isFull) {
                adaptWindow(System.nanoTime() - begin);
            }
        }
    }

    private void adaptWindow(long nanos) {
        window = nanos > WINDOW_TIME.toNanos() ? Math.max(MIN_WINDOW, window / 2) : Math.min(MAX_WINDOW, window * 2);
    }

    private boolean isReceivedByServer() throws InterruptedException {
        String sentOn = generation;
        return !sentOn.isEmpty()
                && bus.generation().equals(sentOn)
                && bus.flush()
                && bus.generation().equals(sentOn);
    }

    /** Waits until the bus has granted the rooms of all unconfirmed frames on a connection, at most for the limit. */
    private void awaitGrants(String connection) throws InterruptedException {
        long deadline = System.nanoTime() + GRANT_LIMIT.toNanos();
        while (!closed
                && System.nanoTime() - deadline < 0
                && bus.generation().equals(connection)
                && unconfirmed.stream()
                        .map(SentFrame::room)
                        .anyMatch(room -> !room.isOpenOn(connection) && !room.isClosed())) {
            Thread.sleep(RETRY.toMillis());
        }
    }

    /** Fails unconfirmed frames that cannot be sent again. */
    private void failIf(Predicate<SentFrame> isLost) {
        unconfirmed.removeIf(sent -> {
            boolean fails = isLost.test(sent);
            if (fails) {
                sent.fail("the connection to the bus was lost", new IOException("connection lost"));
            }
            return fails;
        });
    }

    private void sendAgain(String next) throws InterruptedException {
        boolean all = true;
        long queued = 0;
        for (SentFrame sent : unconfirmed) {
            if (queued > MIN_WINDOW) {
                all = all && bus.flush();
                queued = 0;
            }
            all = all && sent.frame().publishOn(bus, next);
            queued += sent.frame().length();
        }
        generation = all ? next : "";
        if (!all) {
            Thread.sleep(RETRY.toMillis());
        }
    }

    private void awaitConnection() throws InterruptedException {
        while (!closed && !bus.isConnected()) {
            Thread.sleep(RETRY.toMillis());
        }
    }

    /** Ends the thread, and fails the receipts of unsent messages. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(Duration.ofSeconds(5).toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
