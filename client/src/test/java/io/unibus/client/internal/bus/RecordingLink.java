package io.unibus.client.internal.bus;

import io.unibus.protocol.RoomId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** A link whose server is the test: it records what the client does, and delivers what the test says. Thread-safe. */
public final class RecordingLink implements BusLink {
    public final List<BusMessage> published = new CopyOnWriteArrayList<>();
    public final Set<String> subscriptions = ConcurrentHashMap.newKeySet();
    public final AtomicInteger flushes = new AtomicInteger();

    /** The rooms that the client has named: first at the login, then with each request. */
    public final List<List<RoomId>> named = new CopyOnWriteArrayList<>();

    /** The subjects whose subscription the server denies. */
    public final Set<String> forbidden = ConcurrentHashMap.newKeySet();

    /** Decides about the subscriptions that are not {@link #forbidden}. */
    public volatile Predicate<String> permits = subject -> true;

    /** The number of flushes from now on that get no answer. */
    public final AtomicInteger unansweredFlushes = new AtomicInteger();

    public final AtomicBoolean isLostAtFlush = new AtomicBoolean();
    public final AtomicBoolean isQueueFull = new AtomicBoolean();

    private final String server;
    private final Events events;
    private final AtomicBoolean open = new AtomicBoolean(true);

    public RecordingLink(String server, Events events) {
        this.server = server;
        this.events = events;
    }

    /** Returns a link whose events go nowhere. */
    public static RecordingLink withoutSession() {
        return new RecordingLink("nats://a.invalid", new Events() {
            @Override
            public void arrived(BusMessage message) {}

            @Override
            public void denied(String subject) {}

            @Override
            public void lost() {}

            @Override
            public void failed(Throwable failure) {}
        });
    }

    public Events events() {
        return events;
    }

    /** Delivers a message, if the client has subscribed to its subject. */
    public void deliver(String subject, String text) {
        if (subscriptions.contains(subject)) {
            events.arrived(new BusMessage(subject, "", 0, Optional.empty(), text.getBytes(StandardCharsets.UTF_8)));
        }
    }

    public List<String> texts() {
        return published.stream()
                .map(message -> new String(message.bytes(), StandardCharsets.UTF_8))
                .toList();
    }

    /** Ends the link without an event. */
    public void endSilently() {
        open.set(false);
    }

    @Override
    public String server() {
        return server;
    }

    @Override
    public boolean isOpen() {
        return open.get();
    }

    @Override
    public String reasonOfEnd() {
        return "cut";
    }

    @Override
    public void subscribe(String subject) {
        if (forbidden.contains(subject) || !permits.test(subject)) {
            events.denied(subject);
        } else {
            subscriptions.add(subject);
        }
    }

    @Override
    public void unsubscribe(String subject) {
        subscriptions.remove(subject);
    }

    @Override
    public void requestRooms(List<RoomId> rooms) {
        named.add(rooms);
    }

    @Override
    public boolean publish(String subject, String id, byte[] bytes) {
        return isOpen() && !isQueueFull.get() && published.add(new BusMessage(subject, id, 0, Optional.empty(), bytes));
    }

    @Override
    public boolean request(String subject, String replyTo, byte[] bytes) {
        return publish(subject, "", bytes);
    }

    @Override
    public boolean flush() {
        flushes.incrementAndGet();
        if (isLostAtFlush.get()) {
            close();
        }
        return isOpen() && unansweredFlushes.getAndUpdate(left -> Math.max(0, left - 1)) == 0;
    }

    @Override
    public void close() {
        if (open.getAndSet(false)) {
            events.lost();
        }
    }
}
