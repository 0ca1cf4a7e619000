package io.unibus.testing;

import io.unibus.client.CallException;
import io.unibus.client.Identity;
import io.unibus.client.call.CallHandler;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.InstanceInfo;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A call of the service {@code test}, without a deadline, that runs one handler without a node. Set it up before the handler runs. */
public final class FakeCall implements IncomingCall {
    private final Queue<CallPart> unread;
    private final MessageType bodyType;
    private final Queue<CallPart> sent = new ConcurrentLinkedQueue<>();
    private final Map<String, String> headers = new HashMap<>();
    private final Output output = new Output();
    private @Nullable InputStream input;
    private byte @Nullable [] whole;
    private Endpoint endpoint = Identity.generate(new SecureRandom()).endpoint();
    private MemberName name = MemberName.of("alice");
    private volatile boolean cancelled;
    private volatile boolean finished;

    /** Creates a call whose caller sends these parts of text. */
    public FakeCall(String... parts) {
        this(Stream.of(parts)
                .map(text -> new CallPart(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8)))
                .toList());
    }

    /** Creates a call whose caller sends these parts. */
    public FakeCall(List<CallPart> parts) {
        unread = new ConcurrentLinkedQueue<>(parts);
        bodyType = parts.isEmpty() ? MessageType.BYTES : parts.get(0).type();
    }

    /** Sets a header. */
    public FakeCall header(String name, String value) {
        headers.put(name.toLowerCase(Locale.ROOT), value);
        return this;
    }

    /** Sets the caller's name, which is {@code alice} by default. */
    public FakeCall name(String name) {
        this.name = MemberName.of(name);
        return this;
    }

    /** Sets the caller's endpoint. */
    public FakeCall endpoint(Endpoint endpoint) {
        this.endpoint = endpoint;
        return this;
    }

    /**
     * Runs a handler on this thread, and returns its whole reply with the type of the first part.
     *
     * @throws CallException {@code cancelled} after {@link #cancel}
     * @throws Exception what the handler throws
     */
    public CallPart run(CallHandler handler) throws Exception {
        handler.handle(this);
        output.flush();
        requireOpen();
        return new CallPart(sent.stream().findFirst().map(CallPart::type).orElse(MessageType.BYTES), join(sent));
    }

    /** Returns the parts that the handler has sent so far. */
    public List<CallPart> sent() {
        return List.copyOf(sent);
    }

    @Override
    public String service() {
        return "test";
    }

    @Override
    public InstanceInfo caller() {
        return new InstanceInfo("0".repeat(32), endpoint, Optional.of(name), List.of(), false);
    }

    @Override
    public Map<String, String> headers() {
        return Map.copyOf(headers);
    }

    @Override
    public MessageType bodyType() {
        return bodyType;
    }

    @Override
    public Optional<Duration> timeLeft() {
        return Optional.empty();
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public void cancel() {
        cancelled = true;
    }

    @Override
    public void reply(MessageType type, byte[] bytes) {
        send(type, bytes);
    }

    @Override
    public void send(MessageType type, byte[] bytes) {
        requireOpen();
        output.flush();
        requireUnfinished();
        sent.add(new CallPart(type, bytes.clone()));
    }

    @Override
    public void finish() {
        output.flush();
        finished = true;
    }

    @Override
    public OutputStream output() {
        return output;
    }

    @Override
    public Optional<CallPart> next() {
        return Optional.ofNullable(unread.poll());
    }

    @Override
    public Optional<CallPart> next(IntPredicate mayHold) {
        Optional<CallPart> part = next();
        if (part.isPresent() && !mayHold.test(part.get().bytes().length)) {
            throw new CallException(CallException.TOO_LARGE, "the part is larger than the handler may hold");
        }
        return part;
    }

    @Override
    public Iterator<CallPart> iterator() {
        return Stream.generate(this::next)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .iterator();
    }

    @Override
    public InputStream input() {
        if (input == null) {
            input = new ByteArrayInputStream(join(this));
        }
        return input;
    }

    @Override
    public byte[] bytes() {
        if (whole == null) {
            whole = join(this);
        }
        return whole.clone();
    }

    private void requireUnfinished() {
        if (finished) {
            throw new IllegalStateException("this side of the call has ended");
        }
    }

    private void requireOpen() {
        if (cancelled) {
            throw new CallException(CallException.CANCELLED, "the call was cancelled");
        }
    }

    private static byte[] join(Iterable<CallPart> parts) {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        parts.forEach(part -> whole.writeBytes(part.bytes()));
        return whole.toByteArray();
    }

    /** Makes a part of what was written between two flushes. */
    private final class Output extends ByteArrayOutputStream {
        @Override
        public synchronized void flush() {
            if (size() > 0) {
                requireUnfinished();
                sent.add(new CallPart(MessageType.BYTES, toByteArray()));
                reset();
            }
        }

        @Override
        public void close() {
            flush();
        }
    }
}
