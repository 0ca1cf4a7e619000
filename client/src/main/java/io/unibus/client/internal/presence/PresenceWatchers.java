package io.unibus.client.internal.presence;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.PresenceEvent;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.TaskQueue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes changes of presence to the program's handlers, one after another and without a lock. Thread-safe. */
public final class PresenceWatchers {
    /** The number of events that may wait for a slow handler. Of further ones, it gets one for each instance. */
    static final int MAX_WAITING = 65_536;

    private final TaskQueue tasks;
    private final Consumer<Throwable> onHandlerFailed;
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final AtomicInteger waiting = new AtomicInteger();

    /** Tells two registrations of one handler apart. */
    private static final class Watcher {
        final Consumer<PresenceEvent> handler;

        /** The net change of each instance since too many events were waiting. */
        @GuardedBy("this")
        private @Nullable Map<String, PresenceEvent> merged;

        Watcher(Consumer<PresenceEvent> handler) {
            this.handler = handler;
        }

        /** Merges an event with those that wait, and returns false if none are being merged. */
        synchronized boolean merge(PresenceEvent event) {
            if (merged != null) {
                merged.merge(event.instance().id(), event, PresenceWatchers::netChange);
            }
            return merged != null;
        }

        synchronized void beginMerging(PresenceEvent first) {
            merged = new LinkedHashMap<>(Map.of(first.instance().id(), first));
        }

        synchronized List<PresenceEvent> endMerging() {
            List<PresenceEvent> events = merged == null ? List.of() : List.copyOf(merged.values());
            merged = null;
            return events;
        }
    }

    public PresenceWatchers(ClientRuntime runtime, Consumer<Throwable> onHandlerFailed, Consumer<Throwable> onFailure) {
        this.tasks = new TaskQueue(runtime, ClientRuntime.Work.CALLS, onFailure);
        this.onHandlerFailed = onHandlerFailed;
    }

    /** Adds a handler, which first hears of those who are present, and returns the action that removes it. */
    public Runnable add(Consumer<PresenceEvent> handler, List<InstanceInfo> present) {
        Watcher watcher = new Watcher(handler);
        watchers.add(watcher);
        present.forEach(instance -> tell(watcher, new PresenceEvent(PresenceEvent.Kind.CAME, instance)));
        return () -> watchers.remove(watcher);
    }

    public void tell(PresenceEvent event) {
        watchers.forEach(watcher -> tell(watcher, event));
    }

    private void tell(Watcher watcher, PresenceEvent event) {
        if (watcher.merge(event)) {
            return;
        }
        if (waiting.get() >= MAX_WAITING) {
            watcher.beginMerging(event);
            tasks.add(() -> watcher.endMerging().forEach(net -> deliver(watcher, net)));
            return;
        }
        waiting.incrementAndGet();
        tasks.add(() -> {
            waiting.decrementAndGet();
            deliver(watcher, event);
        });
    }

    /** Returns what two events of one instance amount to, or null if it came and went. */
    private static @Nullable PresenceEvent netChange(PresenceEvent earlier, PresenceEvent later) {
        boolean isNew = earlier.kind() == PresenceEvent.Kind.CAME;
        if (later.kind() == PresenceEvent.Kind.WENT) {
            return isNew ? null : later;
        }
        return new PresenceEvent(isNew ? PresenceEvent.Kind.CAME : PresenceEvent.Kind.CHANGED, later.instance());
    }

    private void deliver(Watcher watcher, PresenceEvent event) {
        if (watchers.contains(watcher)) {
            ClientFailures.thrownBy(() -> watcher.handler.accept(event)).ifPresent(onHandlerFailed);
        }
    }

    /** Calls no handler any more. */
    public void clear() {
        watchers.clear();
    }
}
