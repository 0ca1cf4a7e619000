package io.unibus.client.call;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.MessageLimits;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The service, body and options of a call. Immutable: each option returns a new request.
 *
 * <pre>{@code
 * room.request(CallRequest.to("summarize").text(report).timeout(Duration.ofMinutes(2)).idempotent())
 * }</pre>
 */
public final class CallRequest {
    /** The time-out of a request that names none. Streams and two-way calls have none by default. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private static final Pattern INSTANCE = Pattern.compile("[0-9a-f]{32}");

    private final String service;
    private final Optional<CallPart> body;
    private final Optional<InputStream> source;
    private final Options options;

    /** The values of a request. They change only before the request that holds them is made. */
    private static final class Options {
        Optional<Duration> timeout = Optional.empty();
        Map<String, String> headers = Map.of();
        Set<Endpoint> workers = Set.of();
        Optional<String> instance = Optional.empty();
        boolean takesHalfClose;
        boolean isIdempotent;
        Optional<Boolean> waits = Optional.empty();
        String waitingGroup = "";
    }

    private CallRequest(String service, Optional<CallPart> body, Optional<InputStream> source, Options options) {
        this.service = service;
        this.body = body;
        this.source = source;
        this.options = options;
    }

    /**
     * Returns a request with an empty body.
     *
     * @param service 1 to 64 characters of {@code A-Z a-z 0-9 . _ - /}
     * @throws MalformedException when it has another form
     */
    public static CallRequest to(String service) {
        return new CallRequest(
                MessageLimits.requireService(service), Optional.empty(), Optional.empty(), new Options());
    }

    /** Sets the body to text. */
    public CallRequest text(String text) {
        return bytes(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sets the body to one part of any size, which is copied when a call begins. */
    public CallRequest bytes(MessageType type, byte[] bytes) {
        return new CallRequest(service, Optional.of(new CallPart(type, bytes)), Optional.empty(), options);
    }

    /**
     * Sets the body to all bytes of a stream, for one call. A thread of the client reads it while the reply arrives, and closes
     * it. If reading fails, the call is cancelled.
     */
    public CallRequest body(InputStream bytes) {
        return new CallRequest(service, Optional.empty(), Optional.of(bytes), options);
    }

    /**
     * Sets the time after which the call ends as {@code deadline}, on both sides.
     *
     * @param timeout zero for none
     * @throws IllegalArgumentException when it is negative
     */
    public CallRequest timeout(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("a time-out is not negative; zero stands for none");
        }
        return with(next -> next.timeout = Optional.of(timeout));
    }

    /**
     * Sets a header, such as {@code traceparent}. Its name has the form of a service's, and is converted to lower case.
     *
     * @throws MalformedException when the value has a control character, or there are more than 32 headers or 8,192
     *     characters
     */
    public CallRequest header(String name, String value) {
        Map<String, String> headers = new HashMap<>(options.headers);
        headers.put(name.toLowerCase(Locale.ROOT), value);
        Map<String, String> valid = Map.copyOf(MessageLimits.requireHeaders(headers));
        return with(next -> next.headers = valid);
    }

    /**
     * Takes a worker only from these members. Without it, any member that offers the service may get the call, and read it.
     *
     * @throws IllegalArgumentException when there is none
     */
    public CallRequest from(Endpoint... workers) {
        if (workers.length == 0) {
            throw new IllegalArgumentException("name at least one worker, or leave out from(...) to take any");
        }
        return with(next -> next.workers = Set.copyOf(List.of(workers)));
    }

    /**
     * Allows the handler to run twice. If its worker is lost, the call then goes to another, unless a part of the reply was read
     * or more than 1 MiB was sent from a stream.
     */
    public CallRequest idempotent() {
        return with(next -> next.isIdempotent = true);
    }

    /**
     * Sets whether the call waits until its time-out for a worker with a free slot, in place of the client's default. Waiting calls
     * start in their order, and a worker serves its callers in turn. One that gets no slot fails as {@code busy} or {@code
     * no-worker}.
     */
    public CallRequest waitForWorker(boolean waits) {
        return with(next -> next.waits = Optional.of(waits));
    }

    /**
     * Sets the group in which the call {@linkplain #waitForWorker waits}, for a client that calls on behalf of several programs or users.
     * Groups take turns, and each has its own order and its own limit of waiting calls. The name stays in this client.
     */
    public CallRequest waitingGroup(String name) {
        return with(next -> next.waitingGroup = Objects.requireNonNull(name, "name"));
    }

    /** Returns the name of the group in which the call waits, which is empty by default. */
    public String waitingGroup() {
        return options.waitingGroup;
    }

    /**
     * Gives the call only to one instance, such as the worker of an earlier reply. If that is gone, the call fails as {@code no-worker}.
     * A client begins a new instance each day.
     *
     * @param id an {@link InstanceInfo#id}
     * @throws MalformedException when it has another form
     */
    public CallRequest instance(String id) {
        if (!INSTANCE.matcher(id).matches()) {
            throw new MalformedException("instance", "must be the id of an instance: 32 characters of 0-9 a-f");
        }
        return with(next -> next.instance = Optional.of(id));
    }

    /** Returns the id of the only instance that may get the call. */
    public Optional<String> instance() {
        return options.instance;
    }

    /**
     * Lets the parts of the reply end at the handler's {@link IncomingCall#finish}, while this side can still send. The end of the parts
     * then does not mean success: use {@link OutgoingCall#awaitEnd}. It has no effect on a request for a whole reply.
     */
    public CallRequest halfClose() {
        return with(next -> next.takesHalfClose = true);
    }

    public boolean takesHalfClose() {
        return options.takesHalfClose;
    }

    private CallRequest with(Consumer<Options> change) {
        Options next = new Options();
        next.timeout = options.timeout;
        next.headers = options.headers;
        next.workers = options.workers;
        next.instance = options.instance;
        next.takesHalfClose = options.takesHalfClose;
        next.isIdempotent = options.isIdempotent;
        next.waits = options.waits;
        next.waitingGroup = options.waitingGroup;
        change.accept(next);
        return new CallRequest(service, body, source, next);
    }

    /** Returns empty if the client's default applies. */
    public Optional<Boolean> waitsForWorker() {
        return options.waits;
    }

    public String service() {
        return service;
    }

    /** Returns the body if it is text or bytes. */
    public Optional<CallPart> body() {
        return body;
    }

    /** Returns the body if it is a stream. */
    public Optional<InputStream> source() {
        return source;
    }

    public Optional<Duration> timeout() {
        return options.timeout;
    }

    public Map<String, String> headers() {
        return options.headers;
    }

    /** Returns the members that may get the call; empty for all. */
    public Set<Endpoint> workers() {
        return options.workers;
    }

    public boolean isIdempotent() {
        return options.isIdempotent;
    }

    /** Returns the service, and never body or headers. */
    @Override
    public String toString() {
        return "CallRequest[" + service + "]";
    }
}
