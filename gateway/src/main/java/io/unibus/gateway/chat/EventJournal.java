package io.unibus.gateway.chat;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.gateway.json.JsonMap;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Keeps the client's last events, each with a {@code number} and its time {@code at}, for pages that load later. No
 * flood of others pushes out the state of the connection, or of a room. Thread-safe.
 */
public final class EventJournal {
    static final int MAX_EVENTS = 500;

    private final InstantSource clock;

    @GuardedBy("this")
    private final TreeMap<Long, JsonMap> recent = new TreeMap<>();

    @GuardedBy("this")
    private final Map<String, JsonMap> lasting = new HashMap<>();

    @GuardedBy("this")
    private final List<Consumer<JsonMap>> watchers = new ArrayList<>();

    @GuardedBy("this")
    private long count;

    public EventJournal(InstantSource clock) {
        this.clock = clock;
    }

    public synchronized void add(JsonMap event) {
        JsonMap entry = event.with("number", ++count).with("at", clock.instant().toString());
        recent.put(count, entry);
        recent.remove(count - MAX_EVENTS);
        switch (event.requiredText("kind")) {
            case "connected", "disconnected" -> lasting.put("connection", entry);
            case "room-joined", "room-left" -> lasting.put("room " + event.requiredText("room_id"), entry);
            case "room-broken" -> lasting.put("broken " + event.requiredText("room_id"), entry);
            default -> {}
        }
        watchers.forEach(watcher -> watcher.accept(entry));
    }

    /** Passes on what is kept and then what comes, in order, until the returned action runs. The watcher must not block. */
    synchronized Runnable watch(Consumer<JsonMap> watcher) {
        Map<Long, JsonMap> kept = new TreeMap<>(recent);
        lasting.values().forEach(entry -> kept.put(entry.requiredInteger("number"), entry));
        kept.values().forEach(watcher);
        watchers.add(watcher);
        return () -> unwatch(watcher);
    }

    private synchronized void unwatch(Consumer<JsonMap> watcher) {
        watchers.remove(watcher);
    }
}
