package io.unibus.client.internal.call;

import static io.unibus.client.internal.presence.PresenceClock.NEVER;

import io.unibus.client.CallException;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.client.internal.runtime.WindowBudget;
import io.unibus.protocol.message.CallId;
import io.unibus.protocol.message.CallMessage;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One end of one call: its two directions, its acknowledgements and its times. The bus keeps the order of frames but may lose
 * some. So a side that sees no progress sends a small probe, and its parts go again only if the answer misses some: a slow
 * network never carries them twice. Guarded by the {@code CallLock}.
 */
abstract class CallSide {
    static final long ACK_DELAY = Duration.ofMillis(50).toNanos();
    static final long SILENCE_LIMIT = Duration.ofSeconds(30).toNanos();

    private static final long FIRST_PROBE_DELAY = Duration.ofMillis(500).toNanos();
    private static final long LONGEST_PAUSE = Duration.ofSeconds(5).toNanos();

    /** Calls with half-close stand for connections. Hundreds may stall at once, and a full window for each would fill the heap. */
    private static final int SHARED_WINDOW_BYTES = 32 << 20;

    /** The bytes by which such a call may always be ahead, so that stalled calls stop no other. */
    private static final int OWN_WINDOW_BYTES = 32 << 10;

    /** The place of a side in a channel. */
    interface Route {
        /** Returns the name of the call in the messages of this side. */
        CallId id();

        /** Requests a call of {@link #drainTo} for the next frame. */
        void wake();

        /** Returns the bytes that all sides in the channel have sent, and the other program has not taken. */
        long bytesAhead();

        CongestionWindow.Flow flow();

        WindowBudget budget();

        /** Takes the side out of the channel, which sends its last message if it has one. */
        void leave(Optional<CallMessage> last);
    }

    final PresenceClock clock;
    final CallOutflow out = new CallOutflow();
    final long deadline;
    CallInflow in = new CallInflow();

    private @Nullable Route route;
    private @Nullable CallException failure;
    private boolean isOver;
    private @Nullable CompletableFuture<Boolean> change;
    private long heardAt;
    private long lastPartAt;
    private long ackAt = NEVER;
    private long probeAt = NEVER;
    private long probeDelay;
    private boolean owesAck;
    private boolean owesProbe;
    private boolean missesParts;
    private boolean awaitsSpace;

    private WindowBudget.@Nullable Loan loan;

    /** @param timeout zero for none */
    CallSide(PresenceClock clock, Duration timeout) {
        this.clock = clock;
        this.deadline = timeout.isZero() ? NEVER : clock.after(timeout);
    }

    /** Handles the end of the other side's direction. */
    abstract void otherEnded(CallMessage.End end);

    /** Handles that the call is over on this side. Called once. */
    abstract void ended();

    /** Handles the silence of the other side. */
    abstract void lost();

    /** Returns whether the caller has asked for the worker's half-close. */
    abstract boolean takesHalfClose();

    /** Returns whether a part only says that no other follows. */
    boolean isHalfClose(CallMessage.Part part) {
        return false;
    }

    /** Returns whether the program has not ended its direction. */
    boolean maySend() {
        return !out.hasEnded();
    }

    /** Handles that a part is waiting. */
    void partArrived() {
        signal();
    }

    /** Returns whether the other side has not confirmed all that this one has to say. */
    boolean awaitsAnswer() {
        return !out.isAcknowledged() || awaitsSpace;
    }

    /** Returns whether it also acknowledges when nothing has come, so that the other side keeps the call. */
    boolean showsLife() {
        return true;
    }

    void attach(Route place, long now) {
        route = place;
        heardAt = now;
        ackAt = now + LONGEST_PAUSE;
        probeAt = NEVER;
        probeDelay = FIRST_PROBE_DELAY;
        owesAck = false;
        owesProbe = false;
        missesParts = false;
        clock.wakeAt(Math.min(deadline, ackAt));
    }

    /** Leaves the channel, with a last message for the call's name there. */
    final void detach(Function<CallId, Optional<CallMessage>> last) {
        Route left = route;
        route = null;
        if (left != null) {
            left.flow().close();
            left.budget().withdrawOffer(this);
            left.leave(last.apply(left.id()));
        }
    }

    void receive(CallMessage message, long now) {
        heardAt = now;
        if (message instanceof CallMessage.Ack ack) {
            acknowledged(ack, now);
        } else if (message instanceof CallMessage.Part part) {
            ackSoon(now);
            lastPartAt = now;
            if (in.accept(part, route != null && !route.budget().isFull())) {
                partArrived();
            }
        } else if (message instanceof CallMessage.End end) {
            ackSoon(now);
            if (in.accept(end)) {
                otherEnded(end);
            }
        } else if (message instanceof CallMessage.Probe probe) {
            missesParts = probe.sent() > in.received();
            ackNow();
        } else if (message instanceof CallMessage.Again) {
            out.rewind();
            probeDelay = FIRST_PROBE_DELAY;
            probeAt = NEVER;
            wake();
        } else if (message instanceof CallMessage.Cancel cancel) {
            detach(call -> Optional.empty());
            end(Optional.of(cancelledByOther(cancel.code())));
        }
        if (route != null) {
            route.flow().update(out.sentBytes(), out.acknowledgedBytes(), now);
        }
        countBorrowed();
    }

    /** Counts a reply until it is read, which can be long after the end of its call. */
    private void countBorrowed() {
        long held = (failure != null ? 0 : in.borrowedBytes()) + (route == null ? 0 : out.borrowedBytes());
        if (loan == null && held > 0 && route != null) {
            loan = route.budget().lendTo(this);
        }
        if (loan != null) {
            loan.set(held);
        }
    }

    /** Returns whether the windows of this side may be larger than usual. */
    boolean mayBorrow() {
        return route != null && !route.budget().isTight();
    }

    private static CallException cancelledByOther(String code) {
        return switch (code) {
            case CallException.DEADLINE -> pastDeadline();
            case CallException.PEER_LOST -> new CallException(code, "one side of the call was silent for too long");
            case CallException.UNKNOWN_CALL -> new CallException(code, "the other side no longer knows the call");
            case CallException.REMOVED -> new CallException(code, "the other side is no longer a member of the room");
            case ServiceBuffers.OVERLOADED -> ServiceBuffers.overloaded();
            default -> new CallException(CallException.CANCELLED, "the other side has cancelled the call");
        };
    }

    static CallException pastDeadline() {
        return new CallException(CallException.DEADLINE, "the call has not ended within its time-out");
    }

    void acknowledged(CallMessage.Ack ack, long now) {
        long missing = out.unacknowledged();
        if (out.acknowledge(ack)) {
            // A program that reads earlier parts shows nothing about a lost one, which keeps its place in the
            // congestion window.
            if (missing == 0 || out.unacknowledged() < missing) {
                probeDelay = FIRST_PROBE_DELAY;
                probeAt = NEVER;
            }
            expectAnswer(now);
            spaceMayBeFree();
            if (out.hasNext()) {
                wake();
            }
        }
    }

    private void expectAnswer(long now) {
        if (probeAt == NEVER && awaitsAnswer()) {
            probeAt = now + probeDelay;
            clock.wakeAt(probeAt);
        }
    }

    /** Acknowledges with the next message of this side, or after 50 ms. */
    final void ackSoon(long now) {
        owesAck = true;
        ackAt = Math.min(ackAt, now + ACK_DELAY);
        clock.wakeAt(ackAt);
    }

    private void ackNow() {
        owesAck = true;
        ackAt = NEVER;
        wake();
    }

    final void wake() {
        assert clock.lock().isHeld();
        if (route != null) {
            route.wake();
        }
    }

    /** Adds what is due to a frame, and wakes the channel again if more is. */
    void drainTo(FrameDraft frame, CallId call, long now) {
        if (owesAck) {
            frame.add(in.acknowledge(
                    call, offerGrowth(Objects.requireNonNull(route).budget(), now)));
            owesAck = false;
            ackAt = now + LONGEST_PAUSE;
            clock.wakeAt(ackAt);
        }
        if (missesParts) {
            frame.add(new CallMessage.Again(call));
            missesParts = false;
        }
        if (owesProbe) {
            frame.add(new CallMessage.Probe(call, out.sent()));
            frame.wantsBounce |= call.isOfSender();
            owesProbe = false;
        }
        drainItemsTo(frame, Objects.requireNonNull(route), now);
        expectAnswer(now);
    }

    /** Returns the growth to offer to the sender. An idle call leaves its share to others. */
    private long offerGrowth(WindowBudget budget, long now) {
        if (in.wantedGrowth() > 0 && now - lastPartAt < LONGEST_PAUSE && mayBorrow()) {
            return budget.offer(this, in.wantedGrowth());
        }
        budget.withdrawOffer(this);
        return 0;
    }

    private void drainItemsTo(FrameDraft frame, Route place, long now) {
        while (out.hasNext()) {
            if (!frame.hasSpace()) {
                wake();
                return;
            }
            if (!place.flow().trySend(out.nextLength(), now)) {
                return;
            }
            frame.add(out.next(place.id()));
            spaceMayBeFree();
        }
        place.flow().stopWaiting();
    }

    /** Asks the other side what it has, and tells what this one has. */
    void probe(long now) {
        owesProbe = true;
        probeDelay = Math.min(LONGEST_PAUSE, 2 * probeDelay);
        probeAt = NEVER;
        ackNow();
    }

    /** Does what is due while the side is in a channel. */
    void tick(long now) {
        if (clock.isDue(deadline, now)) {
            timedOut();
        } else if (clock.isDue(heardAt + SILENCE_LIMIT, now)) {
            lost();
        } else if (awaitsAnswer() && clock.isDue(probeAt, now)) {
            probe(now);
        } else if ((owesAck || showsLife()) && clock.isDue(ackAt, now)) {
            ackNow();
        }
    }

    void timedOut() {
        abort(pastDeadline());
    }

    /** Ends the call on this side, and tells the other. */
    final void abort(CallException reason) {
        detach(call -> Optional.of(new CallMessage.Cancel(call, reason.code())));
        end(Optional.of(reason));
    }

    final void end(Optional<CallException> reason) {
        assert clock.lock().isHeld();
        if (!isOver) {
            isOver = true;
            failure = reason.orElse(null);
            countBorrowed();
            signal();
            ended();
        }
    }

    final boolean isOver() {
        return isOver;
    }

    final Optional<CallException> failure() {
        return Optional.ofNullable(failure);
    }

    /** Takes a part that is waiting, which makes space in the other side's window. */
    final CallMessage.Part take() {
        assert clock.lock().isHeld();
        CallMessage.Part part = in.take();
        countBorrowed();
        if (route != null && !in.hasEnded()) {
            ackSoon(clock.now());
            if (in.isReportUrgent()) {
                ackNow();
            }
        }
        return part;
    }

    /** Returns whether a part fits into the window. If not, {@link #change} tells when to ask again. */
    final boolean hasSpace(int length) {
        assert clock.lock().isHeld();
        countBorrowed();
        awaitsSpace = !out.hasSpace(length, mayBorrow()) || !mayHold(length) || exceedsSharedWindow();
        if (awaitsSpace && route != null) {
            wake(); // a reply may be held back
        }
        return !awaitsSpace;
    }

    final void spaceMayBeFree() {
        if (awaitsSpace) {
            signal();
        }
    }

    /** Returns whether the side must wait for its own parts to be taken, since its channel is far ahead. */
    private boolean exceedsSharedWindow() {
        // A few grown windows must leave space for the usual ones of others.
        int limit = out.bytesAhead() < CallOutflow.WINDOW_BYTES ? SHARED_WINDOW_BYTES : SHARED_WINDOW_BYTES / 2;
        return takesHalfClose() && out.bytesAhead() >= OWN_WINDOW_BYTES && route != null && route.bytesAhead() > limit;
    }

    /** Returns whether the side takes a further part that fits into the window. */
    boolean mayHold(int length) {
        return true;
    }

    /** Returns the event of the next change that a thread of the program may wait for. */
    final CompletableFuture<Boolean> change() {
        change = change == null ? new CompletableFuture<>() : change;
        return change;
    }

    final void signal() {
        if (change != null) {
            change.complete(true);
            change = null;
        }
    }
}
