package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The requests of one program, or of one HTTP exchange. Thread-safe. No method waits for the bus or throws: each request gets its
 * answer through the {@link Outlet}.
 */
public final class GatewaySession implements OpenRequest.Owner, AutoCloseable {
    private static final int RESULT_THREADS = 8;

    private final GatewayContext gateway;
    private final Outlet outlet;
    private final Function<String, Operation> operations;
    private final Consumer<GatewaySession> onClose;
    private final Map<Json, OpenRequest> open = new ConcurrentHashMap<>();
    private final WriteOrder writes = new WriteOrder();

    /** Begins at random, so that the late answer of a handler to a lost gateway fits no stream of the next one. */
    private final AtomicLong lastOwnId =
            new AtomicLong(ThreadLocalRandom.current().nextLong(1L << 48));

    private volatile boolean isClosed;
    private volatile boolean isDraining;
    private volatile boolean hasEndedWaits;

    /** The number of requests whose code waits or runs, and that the end of the gateway waits for. */
    @GuardedBy("this")
    private int tasks;

    /** The key of tasks that run one after another. The hashes of its parts must never change. */
    private record QueueKey(Object owner, String purpose, Object name) {}

    public GatewaySession(
            GatewayContext gateway,
            Outlet outlet,
            Function<String, Operation> operations,
            Consumer<GatewaySession> onClose) {
        this.gateway = gateway;
        this.outlet = outlet;
        this.operations = operations;
        this.onClose = onClose;
    }

    /**
     * Begins a request.
     *
     * @param bytes its size as it was received, which counts against the limits
     */
    public void request(Json id, String method, JsonMap params, int bytes) {
        try {
            if (open.containsKey(id)) {
                throw new GatewayException("invalid-request", "another open request has this id");
            }
            begin(id, OpenRequest.Origin.REQUEST, method, params, bytes);
        } catch (RuntimeException e) {
            outlet.error(id, GatewayException.of(e));
        }
    }

    /** Begins a request that gets no answer. A failure goes to the log. */
    public void notify(String method, JsonMap params, int bytes) {
        try {
            begin(newId(), OpenRequest.Origin.NOTIFICATION, method, params, bytes);
        } catch (RuntimeException e) {
            OpenRequest.logUnanswered(GatewayException.of(e));
        }
    }

    private Json newId() {
        return Json.of("@" + lastOwnId.incrementAndGet());
    }

    private void begin(Json id, OpenRequest.Origin origin, String method, JsonMap params, int bytes) {
        switch (method) {
            case "ack" ->
                ack(
                        streamOf(params),
                        params.requiredInteger("seq"),
                        params.integer("confirmed").orElse(Long.MAX_VALUE));
            case "cancel" ->
                Optional.ofNullable(open.get(streamOf(params)))
                        .ifPresent(params.bool("give_up").orElse(false) ? OpenRequest::giveUp : OpenRequest::cancel);
            case "send", "finish" -> {
                sendOrFinish(id, origin, method.equals("finish"), params, bytes);
                return;
            }
            default -> {
                start(id, origin, method, params, bytes);
                return;
            }
        }
        if (origin == OpenRequest.Origin.REQUEST) {
            outlet.result(id, Json.object());
        }
    }

    public static Json streamOf(JsonMap params) {
        return params.get("stream").orElseThrow(() -> GatewayException.invalidParams("the field stream is missing"));
    }

    /** Acknowledges the items of a stream up to one. */
    public void ack(Json stream, long seq) {
        ack(stream, seq, seq);
    }

    private void ack(Json stream, long seq, long confirmed) {
        OpenRequest request = open.get(stream);
        if (request != null) {
            request.items().ack(seq, confirmed);
        }
    }

    private void start(Json id, OpenRequest.Origin origin, String method, JsonMap params, int bytes) {
        Operation operation = operations.apply(method);
        if (origin == OpenRequest.Origin.NOTIFICATION && operation.kind() == OpenRequest.Kind.STREAM) {
            throw new GatewayException("invalid-request", "a stream needs an id");
        }
        Executor place = switch (operation.place()) {
            case AT_ONCE, UNCOUNTED -> Runnable::run;
            case WORKER, STAGES -> gateway.workers();
            case WRITER -> gateway.writers();
            case OWN_THREAD, FOLLOWS -> gateway.threads();
            case STEP -> gateway.lightThreads();
            case IN_ORDER -> gateway.queues().forKey(new QueueKey(this, method, params.requiredText("room")));
            case CALLS -> gateway.queues().forKey(new QueueKey(this, "calls", params.requiredText("room")));
            case RESULTS ->
                gateway.queues()
                        .forKey(
                                new QueueKey(
                                        Math.floorMod(params.requiredText("id").hashCode(), RESULT_THREADS),
                                        method,
                                        params.requiredText("room")),
                                gateway.lightThreads());
            case REGISTRY ->
                gateway.queues()
                        .forKey(new QueueKey(Operation.Place.REGISTRY, "registry", params.requiredText("room")));
        };
        Runnable release = admit(operation, params, bytes);
        Executor cleaner = switch (operation.place()) {
            case REGISTRY -> place;
            case CALLS, RESULTS, STAGES -> gateway.queues().forKey(operation.place()); // thousands may end at once
            default -> gateway.threads();
        };
        OpenRequest request = add(new OpenRequest(this, id, origin, operation.kind(), cleaner, release));
        if (method.equals("call") && params.get("two_way").equals(Optional.of(Json.of(true)))) {
            request.expectParts();
        }
        try {
            operation.onArrival().accept(request, params);
        } catch (RuntimeException e) {
            request.fail(GatewayException.of(e));
        }
        request.setTurn(writes.next(operation.orderKeys().apply(params)));
        run(request, place, () -> {
            if (operation.place() != Operation.Place.AT_ONCE && operation.place() != Operation.Place.UNCOUNTED) {
                awaitSpace(request);
            }
            if (!request.isEnded()) {
                operation.code().accept(request, params);
            }
        });
    }

    private Runnable admit(Operation operation, JsonMap params, int bytes) {
        if (operation.place() == Operation.Place.UNCOUNTED) {
            return () -> {};
        }
        if (params.get("stream").isEmpty()) { // a running handler must be able to store what it has done
            gateway.limits().requireHeap(bytes);
        }
        if (operation.place() == Operation.Place.RESULTS && bytes <= GatewayLimits.RESULT_WAIT_BYTES) {
            return gateway.limits().admitResultWait();
        }
        if (operation.place() == Operation.Place.FOLLOWS && bytes <= GatewayLimits.RESULT_WAIT_BYTES) {
            return gateway.limits().admitFollow();
        }
        if (operation.place() == Operation.Place.STAGES && bytes <= GatewayLimits.RESULT_WAIT_BYTES) {
            return gateway.limits().admitStage();
        }
        return operation.place() == Operation.Place.CALLS && params.bool("wait").orElse(false)
                ? gateway.limits().admitWaiting(bytes)
                : gateway.limits().admit(bytes, operation.kind() == OpenRequest.Kind.STREAM);
    }

    private void sendOrFinish(Json id, OpenRequest.Origin origin, boolean isFinish, JsonMap params, int bytes) {
        OpenRequest stream = open.get(streamOf(params));
        if (stream == null || !stream.takesParts()) {
            throw new GatewayException(
                    "unknown-stream", "this stream has ended, or takes no parts: there is nothing to send to");
        }
        boolean isLast = isFinish && !params.bool("half_close").orElse(false);
        Optional<Content> content = isFinish ? Content.read(params) : Optional.of(Content.required(params));
        Optional<HandlerError> error =
                params.object("error").filter(given -> isFinish).map(HandlerError::read);
        if (error.isPresent() && (content.isPresent() || !isLast || !stream.isIncoming())) {
            throw GatewayException.invalidParams(
                    "only an incoming stream can finish with an error, and then without content and half_close");
        }
        // A stream finishes once, so this needs no limit; and a refusal would leave the other side waiting.
        Runnable release = isLast ? () -> {} : gateway.limits().admit(bytes, false);
        if (isLast) {
            stream.expectNoParts();
        }
        OpenRequest request =
                add(new OpenRequest(this, id, origin, OpenRequest.Kind.SHORT, gateway.threads(), release));
        QueueKey key = new QueueKey(this, "parts", stream);
        boolean cannotBlock = isLast && stream.isIncoming() && gateway.queues().isIdle(key);
        run(request, cannotBlock ? Runnable::run : gateway.queues().forKey(key), () -> {
            if (isLast) {
                stream.awaitSink().finish(content, error);
            } else if (isFinish) {
                stream.awaitSink().halfClose(content);
            } else if (!request.isEnded()) {
                stream.awaitSink().send(content.orElseThrow());
            }
            request.succeed(Json.object());
        });
    }

    private OpenRequest add(OpenRequest request) {
        open.put(request.id(), request);
        if (isClosed || gateway.isClosed().get() || (hasEndedWaits && request.kind() != OpenRequest.Kind.SHORT)) {
            request.abort(GatewayException.closed());
        }
        return request;
    }

    private void run(OpenRequest request, Executor place, Runnable code) {
        int awaited = request.kind() == OpenRequest.Kind.SHORT ? 1 : 0;
        countTasks(awaited);
        request.turn().execute(place, () -> {
            try {
                code.run();
            } catch (RuntimeException | Error e) {
                request.fail(GatewayException.of(e));
            } finally {
                request.codeReturned();
                countTasks(-awaited);
            }
        });
    }

    private synchronized void countTasks(int change) {
        tasks += change;
        if (change < 0 && gateway.isClosed().get()) {
            notifyAll();
        }
    }

    @Override
    public OpenRequest incoming(PartSink sink) {
        OpenRequest stream = new OpenRequest(
                this, newId(), OpenRequest.Origin.INCOMING, OpenRequest.Kind.STREAM, Runnable::run, () -> {});
        stream.expectParts();
        stream.sendTo(sink);
        return add(stream);
    }

    @Override
    public Optional<PartSink> findSink(Json stream) {
        return Optional.ofNullable(open.get(stream)).flatMap(OpenRequest::findSink);
    }

    /** Keeps new work, and so its answer, from adding to what a program does not read. */
    private void awaitSpace(OpenRequest request) {
        if (!outlet.isCongested()) {
            return;
        }
        synchronized (this) {
            while (outlet.isCongested()
                    && !request.isEnded()
                    && !isClosed
                    && !gateway.isClosed().get()) {
                if (!waitFor(TimeUnit.SECONDS.toNanos(1))) {
                    throw GatewayException.closed();
                }
            }
        }
    }

    /** Waits until the short requests have done their part, or until a time of {@link System#nanoTime}. */
    public synchronized void awaitTasks(long deadline) {
        notifyAll();
        long left = deadline - System.nanoTime();
        while (tasks > 0 && left > 0 && waitFor(left)) {
            left = deadline - System.nanoTime();
        }
    }

    private synchronized boolean waitFor(long nanos) {
        try {
            TimeUnit.NANOSECONDS.timedWait(this, nanos);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Goes on after the outlet was {@linkplain Outlet#isCongested congested}. */
    public void resume() {
        synchronized (this) {
            notifyAll();
        }
        open.values().forEach(request -> request.items().pump());
    }

    @Override
    public GatewayContext gateway() {
        return gateway;
    }

    @Override
    public Outlet outlet() {
        return outlet;
    }

    @Override
    public void ended(OpenRequest request) {
        open.remove(request.id(), request);
    }

    @Override
    public void answered() {
        if (isDraining) {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    /** Waits until the short requests that are open now have ended, or until a time of {@link System#nanoTime}. */
    public synchronized void awaitAnswers(long deadline) {
        isDraining = true;
        List<OpenRequest> awaited = open.values().stream()
                .filter(request -> request.kind() == OpenRequest.Kind.SHORT)
                .toList();
        long left = deadline - System.nanoTime();
        while (awaited.stream().anyMatch(request -> !request.isAnswered()) && left > 0 && waitFor(left)) {
            left = deadline - System.nanoTime();
        }
    }

    /** Ends the requests that would not end by themselves. An incoming one that the program has finished sends its parts first. */
    public void endWaiting() {
        hasEndedWaits = true;
        GatewayException reason = GatewayException.closed();
        open.values().stream()
                .filter(request -> request.kind() != OpenRequest.Kind.SHORT)
                .filter(request -> !request.isIncoming() || request.takesParts())
                .filter(request ->
                        request.findSink().filter(PartSink::servesOtherRequests).isEmpty())
                .forEach(request -> request.abort(reason));
    }

    public void failAll(GatewayException reason) {
        open.values().forEach(request -> request.abort(reason));
    }

    /** Ends all open requests as {@code closed}. */
    @Override
    public void close() {
        isClosed = true;
        failAll(GatewayException.closed());
        onClose.accept(this);
    }
}
