package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.internal.presence.KnownInstance;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.protocol.frame.InstanceId;
import io.unibus.protocol.message.CallId;
import io.unibus.protocol.message.CallMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The caller's end of a call. It goes from one worker to the next as long as no handler can have run, or it is idempotent. */
final class CallerSide extends CallSide {
    /** Bounds a search in which workers keep coming and going. */
    private static final int MAX_ATTEMPTS = 256;

    /** The parts that a call takes from its program while it waits in a line. Further ones wait for the worker. */
    private static final int WAITING_BYTES = 4 << 10;

    /** The time without a notice after which a suspension is over. A worker repeats its notice each second. */
    private static final Duration NOTICE_LIFETIME = Duration.ofSeconds(5);

    /** The progress of the current attempt. An unanswered opening is due again with each probe. */
    private enum State {
        SEEKING,
        OPENING_DUE,
        OPENING_SENT,
        ANSWERED
    }

    /** Completes, with the lock, if the call fails. */
    final CompletableFuture<CallException> failed = new CompletableFuture<>();

    private final CallRequest request;
    private final Consumer<CallerSide> seekWorker;
    private final Consumer<CallerSide> onEnd;
    /** The workers that have refused the call or lost it. */
    private final Set<InstanceId> tried = new HashSet<>();

    /** The reply so far, if the program takes it whole. */
    private Optional<WholeBody> reply;

    private Optional<KnownInstance> worker = Optional.empty();
    private Optional<InstanceInfo> workerInfo = Optional.empty();
    /** The error to report if no further worker is found. */
    private Optional<CallException> setback = Optional.empty();

    /** The time until which it seeks after it has left a worker that may only be changing its node. */
    private long seeksUntil;

    private boolean wasDenied;
    private int attempts;
    private int suspendedAttempt = -1;
    private long suspendedUntil;
    private int suspensions;
    private int openings;
    private long firstFrame;
    private State state = State.SEEKING;

    /**
     * @param seekWorker finds the next worker, or ends the call
     * @param onEnd called with the lock
     */
    CallerSide(
            PresenceClock clock,
            CallRequest request,
            Optional<WholeBody> reply,
            Consumer<CallerSide> seekWorker,
            Consumer<CallerSide> onEnd) {
        super(clock, request.timeout().orElse(reply.isPresent() ? CallRequest.DEFAULT_TIMEOUT : Duration.ZERO));
        this.request = request;
        this.reply = reply;
        this.seekWorker = seekWorker;
        this.onEnd = onEnd;
    }

    /** Adds the request's body if it is text or bytes. Call it before the side is shared. */
    void addBody(boolean finishes) {
        request.body().ifPresent(body -> {
            List<ByteBuffer> pieces = CallOutflow.pieces(ByteBuffer.wrap(body.bytes()));
            for (int i = 0; i < pieces.size(); i++) {
                out.add(body.type(), i < pieces.size() - 1, pieces.get(i));
            }
        });
        if (finishes) {
            out.end("", "");
        }
        if (request.isIdempotent()) {
            out.keepForRestart();
        }
    }

    CallRequest request() {
        return request;
    }

    /** Returns whether it waits until its deadline for a worker with a free slot. */
    boolean waits() {
        return request.waitsForWorker().orElse(false);
    }

    @Override
    boolean takesHalfClose() {
        return request.takesHalfClose() && reply.isEmpty();
    }

    @Override
    boolean isHalfClose(CallMessage.Part part) {
        return takesHalfClose() && !part.bytes().hasRemaining() && part.type().equals(CallMessage.HALF_CLOSE);
    }

    /** Returns whether an instance may get this call. */
    boolean accepts(KnownInstance instance) {
        return instance.takesCallsTo(request.service())
                && !tried.contains(instance.address().id())
                && request.instance().map(instance.info().id()::equals).orElse(true)
                && (request.workers().isEmpty()
                        || request.workers().contains(instance.address().endpoint()));
    }

    /** Returns whether a worker has said that it takes no further call now. */
    boolean wasBusy() {
        return setback.filter(last -> last.code().equals(CallException.BUSY)).isPresent();
    }

    Optional<InstanceInfo> worker() {
        return workerInfo;
    }

    /** Begins an attempt with a worker, to whose channel it was attached. */
    void begin(KnownInstance chosen) {
        worker = Optional.of(chosen);
        workerInfo = Optional.of(chosen.info());
        attempts++;
        wasDenied = false;
        state = State.OPENING_DUE;
        wake();
        signal();
    }

    @Override
    boolean mayHold(int length) {
        return state != State.SEEKING || !waits() || out.heldBytes() + length <= WAITING_BYTES;
    }

    /** Returns whether the last worker does not serve this member. */
    boolean wasDenied() {
        return wasDenied;
    }

    @Override
    void drainTo(FrameDraft frame, CallId call, long now) {
        if (state == State.OPENING_DUE) {
            long millisLeft = deadline == PresenceClock.NEVER ? 0 : Math.max(1, (deadline - now) / 1_000_000);
            frame.add(new CallMessage.Open(call, request.service(), millisLeft, request.headers(), takesHalfClose()));
            frame.wantsBounce = true;
            firstFrame = frame.number;
            openings++;
            state = State.OPENING_SENT;
        }
        frame.wantsBounce |= mayRepeat(); // silence alone would show a worker's death only after the usual deadline
        super.drainTo(frame, call, now);
    }

    @Override
    void receive(CallMessage message, long now) {
        state = State.ANSWERED;
        super.receive(message, now);
    }

    @Override
    boolean awaitsAnswer() {
        return state != State.ANSWERED || super.awaitsAnswer();
    }

    @Override
    void probe(long now) {
        state = state == State.OPENING_SENT ? State.OPENING_DUE : state;
        super.probe(now);
    }

    @Override
    void partArrived() {
        if (reply.isEmpty()) {
            super.partArrived();
        } else {
            reply.get().add(take()).ifPresent(this::abort);
        }
    }

    @Override
    void otherEnded(CallMessage.End end) {
        detach(call -> Optional.of(in.acknowledge(call, /* offeredGrowth= */ 0)));
        if (end.code().isEmpty()) {
            end(Optional.empty());
            return;
        }
        CallException error = new CallException(end.code(), end.text());
        boolean isRefusal = end.code().equals(CallException.BUSY) || end.code().equals(CallException.UNKNOWN_SERVICE);
        wasDenied = end.code().equals(CallException.NOT_ALLOWED);
        if ((isRefusal || (wasDenied && waits())) && end.number() == 1) {
            moveOn(error);
        } else {
            end(Optional.of(error.ran() == CallException.Ran.NO ? mayHaveRun().orElse(error) : error));
        }
    }

    /**
     * Handles the server's word that nobody listened to the worker's inbox when it got a frame.
     *
     * @param hasAlternative whether another worker could get the call
     */
    void bounced(long frame, boolean hasAlternative) {
        if (state != State.ANSWERED && (openings == 0 || (openings == 1 && firstFrame == frame))) {
            detach(call -> Optional.of(new CallMessage.Cancel(call, CallException.CANCELLED)));
            seekAgain();
        } else if (hasAlternative && mayRepeat()) {
            seeksUntil = clock.now() + SILENCE_LIMIT;
            lost();
        }
    }

    /** Leaves a handler that stands still, if the call may run twice. Its instance may have other handlers, so it can get the call again. */
    void suspended(boolean hasAlternative) {
        if (suspendedAttempt != attempts) {
            suspendedAttempt = attempts;
            suspensions++;
        }
        suspendedUntil = clock.after(NOTICE_LIFETIME);
        if (hasAlternative && mayRepeat()) {
            seeksUntil = clock.now() + SILENCE_LIMIT;
            setback = Optional.of(workerLost());
            detach(call -> Optional.of(new CallMessage.Cancel(call, CallException.PEER_LOST)));
            seekAgain();
        }
    }

    private CallException workerLost() {
        return new CallException(
                CallException.PEER_LOST, "the worker of " + request.service() + " does not answer any more");
    }

    /** Returns whether a search that has found nobody goes on. If so, all workers may get the call again. */
    boolean seeksOn(long now) {
        if (now < seeksUntil) {
            tried.clear();
        }
        return now < seeksUntil;
    }

    @Override
    void lost() {
        CallException error = workerLost();
        if (!isSuspended()) { // or only one handler is silent
            worker.ifPresent(instance -> instance.suspect(true));
        }
        if (openings == 0 && waits()) {
            detach(call -> Optional.empty());
            seekAgain();
        } else if (openings == 0) {
            abort(withoutWorker(false));
        } else if (mayRepeat()) {
            detach(call -> Optional.of(new CallMessage.Cancel(call, CallException.PEER_LOST)));
            moveOn(error);
        } else {
            abort(error);
        }
    }

    private boolean isSuspended() {
        return suspendedAttempt == attempts && clock.now() < suspendedUntil;
    }

    /** Returns false also while a second handler stands still: the call itself may block them, one after another. */
    private boolean mayRepeat() {
        boolean blocksAgain = suspensions > 1 && isSuspended();
        return request.isIdempotent() && !blocksAgain && out.canRestart() && (reply.isPresent() || !in.wasRead());
    }

    private void moveOn(CallException error) {
        worker.filter(any -> !waits())
                .ifPresent(instance -> tried.add(instance.address().id()));
        if (mayHaveRun().isEmpty() && (!wasBusy() || error.ran() != CallException.Ran.NO)) {
            setback = Optional.of(error);
        }
        seekAgain();
    }

    private Optional<CallException> mayHaveRun() {
        return setback.filter(earlier -> earlier.ran() != CallException.Ran.NO);
    }

    private void seekAgain() {
        if ((attempts == MAX_ATTEMPTS && !waits()) || !out.canRestart()) {
            abort(withoutWorker(true));
            return;
        }
        out.restart();
        in = new CallInflow();
        reply = reply.map(WholeBody::anew);
        worker = Optional.empty();
        workerInfo = Optional.empty();
        openings = 0;
        state = State.SEEKING;
        seekWorker.accept(this);
    }

    /** Returns the error of a call that no worker has now. It denies that a handler ran only if none can have. */
    CallException withoutWorker(boolean couldAsk) {
        String who = request.instance()
                .map(id -> "no instance with the id " + id)
                .orElse(request.workers().isEmpty() ? "nobody" : "none of the named members");
        return setback.orElseGet(() -> couldAsk
                ? new CallException(
                        CallException.NO_WORKER,
                        who + " offers " + request.service() + " in this room now: `unibus who` shows who is there")
                : withoutNode());
    }

    private CallException withoutNode() {
        String cause = clock.runtime().retries().describeOr("no node has passed on the search for a worker");
        CallException error = new CallException(
                CallException.NO_WORKER,
                "no worker of " + request.service() + " was reached in time (" + cause
                        + "): is a node of the bus running?");
        error.initCause(new UnreachableException(cause));
        return error;
    }

    @Override
    void timedOut() {
        abort(openings == 0 ? withoutWorker(false) : pastDeadline());
    }

    @Override
    void ended() {
        onEnd.accept(this);
        failure().ifPresent(failed::complete);
    }

    /**
     * Returns the whole reply of a call that is over.
     *
     * @throws CallException when it has failed
     */
    CallReply reply() {
        if (failure().isPresent()) {
            throw failure().get();
        }
        return new CallReply(workerInfo.orElseThrow(), reply.orElseThrow().toPart());
    }
}
