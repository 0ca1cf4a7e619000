package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/** A request from its arrival to its answer, or an incoming call or job. Thread-safe; it ends once, and later ends are ignored. */
public final class OpenRequest {
    /** The sides that begin one, which decide how its end is told. */
    enum Origin {
        REQUEST,
        NOTIFICATION,
        INCOMING
    }

    /** The ways in which a request lasts. */
    public enum Kind {
        /** It ends by itself, soon. */
        SHORT,
        /** It waits for other peers. */
        WAITING,
        STREAM
    }

    /** The session, as its requests see it. */
    public interface Owner {
        GatewayContext gateway();

        Outlet outlet();

        /** Opens a stream for an incoming call or job. */
        OpenRequest incoming(PartSink sink);

        /** Returns the other side of a stream; empty if that has ended, or has none yet. */
        Optional<PartSink> findSink(Json stream);

        /** Frees the id of a request. */
        void ended(OpenRequest request);

        /** Notes that the outlet has the end of a request. */
        void answered();
    }

    private final Owner session;
    private final Json id;
    private final Origin origin;
    private final Kind kind;
    private final Executor cleaner;
    private final Runnable release;
    private final ItemWindow items;
    private final long number;
    private final CompletableFuture<PartSink> sink = new CompletableFuture<>();

    @GuardedBy("this")
    private final List<Runnable> cleanups = new ArrayList<>();

    @GuardedBy("this")
    private final List<Runnable> cancels = new ArrayList<>();

    private final AtomicBoolean isReleased = new AtomicBoolean();
    private volatile boolean hasCodeReturned;
    private volatile boolean isEnded;
    private volatile boolean isAnswered;
    private volatile boolean isCancelled;
    private volatile boolean isGivenUp;
    private volatile boolean takesParts;
    private volatile WriteOrder.Turn turn = WriteOrder.ANY_TIME;
    private volatile Optional<WriteTimeout> timeout = Optional.empty();

    /**
     * @param cleaner runs the actions of {@link #onEnd}
     * @param release frees its share of the limits
     */
    OpenRequest(Owner session, Json id, Origin origin, Kind kind, Executor cleaner, Runnable release) {
        this.session = session;
        this.id = id;
        this.origin = origin;
        this.kind = kind;
        this.cleaner = cleaner;
        this.release = release;
        this.items = new ItemWindow(id, session.outlet(), session.gateway().limits(), this::abort);
        this.number = session.gateway().overlap().begin();
    }

    public Json id() {
        return id;
    }

    Kind kind() {
        return kind;
    }

    boolean isIncoming() {
        return origin == Origin.INCOMING;
    }

    boolean isAnswered() {
        return isAnswered;
    }

    public boolean isEnded() {
        return isEnded;
    }

    /** Returns whether the program has asked for its end. */
    public boolean isCancelled() {
        return isCancelled;
    }

    public ItemWindow items() {
        return items;
    }

    public WriteOrder.Turn turn() {
        return turn;
    }

    void setTurn(WriteOrder.Turn own) {
        turn = own;
    }

    /** Ends a submission after a time, as {@code not-sent} or {@code outcome-unknown}. */
    public void limitWrites(Duration limit) {
        WriteTimeout own = new WriteTimeout();
        timeout = Optional.of(own);
        own.start(limit, gateway().threads(), this::abort);
    }

    /** Makes the call that writes so many records, within the turn and the time-out of this request. */
    public <T> T write(int records, Supplier<T> call) {
        return turn.write(records, () -> timeout.isPresent() ? timeout.get().guard(call) : call.get());
    }

    public Owner session() {
        return session;
    }

    public GatewayContext gateway() {
        return session.gateway();
    }

    public UnibusClient client() {
        return gateway().client().get();
    }

    /** Returns the room that the params name. */
    public BusRoom room(JsonMap params) {
        return gateway().rooms().find(client(), params.requiredText("room"));
    }

    /** Returns the room that the params name, and fails when that ends. */
    public BusRoom roomUntilItEnds(JsonMap params) {
        RoomId watched = room(params).id();
        watch(new ClientEvents.Watcher() {
            @Override
            public void roomEnded(RoomId room, GatewayException reason) {
                if (room.equals(watched)) {
                    fail(reason);
                }
            }
        });
        return room(params); // again, or an end before the watch would go unnoticed
    }

    /** Passes the client's events to a watcher until this request ends. */
    public void watch(ClientEvents.Watcher watcher) {
        onEnd(gateway().events().watch(watcher));
    }

    /** Runs an action if the program is frozen for so long before this request ends. */
    public void whenFrozenFor(Duration time, Runnable action) {
        onEnd(gateway().program().whenFrozenFor(time, action));
    }

    /** Adds an action for the end, or runs it here if that has come. */
    public void onEnd(Runnable cleanup) {
        synchronized (this) {
            if (!isEnded) {
                cleanups.add(cleanup);
                return;
            }
        }
        cleanup.run();
    }

    /** Adds an action for an end without a result, or runs it here if the end has come. */
    public void onCutShort(Runnable cancel) {
        synchronized (this) {
            if (!isEnded) {
                cancels.add(cancel);
                return;
            }
        }
        cancel.run();
    }

    public void expectParts() {
        takesParts = true;
    }

    void expectNoParts() {
        takesParts = false;
    }

    boolean takesParts() {
        return takesParts;
    }

    public void sendTo(PartSink otherSide) {
        sink.complete(otherSide);
    }

    /** Returns the other side once the stream is in effect, or throws why it never was. */
    PartSink awaitSink() {
        return sink.join();
    }

    Optional<PartSink> findSink() {
        return sink.isDone() && !sink.isCompletedExceptionally() ? Optional.of(sink.join()) : Optional.empty();
    }

    /** Answers with the outcome of a future. */
    public <T> void answerWith(CompletableFuture<T> outcome, Function<T, JsonMap> view) {
        answerWith(outcome, view, () -> {});
    }

    /** @param afterwards run when the outlet has the answer */
    public <T> void answerWith(CompletableFuture<T> outcome, Function<T, JsonMap> view, Runnable afterwards) {
        var unused = outcome.thenApply(view).whenComplete((result, failure) -> {
            if (failure == null) {
                succeed(result);
            } else {
                fail(GatewayException.of(failure));
            }
            afterwards.run();
        });
    }

    /** Ends with a result. No item may wait. */
    public void succeed(JsonMap result) {
        end(Optional.empty(), () -> {
            if (origin == Origin.REQUEST) {
                session.outlet().result(id, result);
            }
        });
    }

    /** Ends with an error, after the items that wait. */
    public void fail(GatewayException error) {
        items.failAfterBacklog(error);
    }

    /** Ends with an error at once. */
    public void abort(GatewayException reason) {
        GatewayException error = timeout.map(own -> own.end(reason)).orElse(reason);
        end(Optional.of(error), () -> {
            switch (origin) {
                case REQUEST -> session.outlet().error(id, error);
                case INCOMING -> session.outlet().cancelled(id, error);
                case NOTIFICATION -> logUnanswered(error);
            }
        });
    }

    /** Ends at the program's wish. */
    public void cancel() {
        isCancelled = true;
        GatewayException error = new GatewayException("cancelled", "the program has cancelled the request");
        if (isIncoming()) {
            end(Optional.of(error), () -> {});
        } else {
            abort(error);
        }
    }

    /** Ends at the wish of a program that is crashing. */
    void giveUp() {
        isGivenUp = true;
        cancel();
    }

    public boolean isGivenUp() {
        return isGivenUp;
    }

    static void logUnanswered(GatewayException error) {
        if (!error.code().equals("unknown-stream")) { // the two ends of a stream may cross
            GatewayException.LOG.log(
                    System.Logger.Level.WARNING,
                    "a request without an id has failed: {0} ({1})",
                    error.getMessage(),
                    error.code());
        }
    }

    private void end(Optional<GatewayException> error, Runnable answer) {
        List<Runnable> due;
        synchronized (this) {
            if (isEnded) {
                return;
            }
            isEnded = true;
            due = new ArrayList<>(cleanups);
            if (error.isPresent()) {
                due.addAll(cancels);
            }
        }
        items.close();
        gateway().overlap().end(number);
        session.ended(this);
        error.ifPresent(sink::completeExceptionally);
        // A program that has its answer may use the place at once. Only a request that was cut short keeps it while its
        // code runs.
        if (hasCodeReturned
                || error.filter(reason -> reason.code().equals("cancelled")).isEmpty()) {
            releaseOnce();
        }
        if (!due.isEmpty()) {
            cleaner.execute(() -> due.forEach(OpenRequest::cleanUp));
        }
        answer.run();
        isAnswered = true;
        session.answered();
    }

    private static void cleanUp(Runnable cleanup) {
        try {
            cleanup.run();
        } catch (RuntimeException e) {
            GatewayException.LOG.log(System.Logger.Level.WARNING, "a request was not ended cleanly", e);
        }
    }

    /** Notes that the code of its method is no longer queued or running. */
    void codeReturned() {
        hasCodeReturned = true;
        if (isEnded) {
            releaseOnce();
        }
    }

    private void releaseOnce() {
        if (isReleased.compareAndSet(false, true)) {
            release.run();
        }
    }
}
