package io.unibus.client.internal.presence;

import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.PresenceEvent;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.TaskQueue;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Passes changes of presence to the program's handlers, one after another and without a lock. Thread-safe. */
public final class PresenceWatchers {
    /** The number of events that may wait for a slow handler. */
    private static final int MAX_WAITING = 65_536;

    private final TaskQueue tasks;
    private final Consumer<Throwable> onHandlerFailed;
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final AtomicInteger waiting = new AtomicInteger();

    /** Tells two registrations of one handler apart. */
    private static final class Watcher {
        final Consumer<PresenceEvent> handler;

        Watcher(Consumer<PresenceEvent> handler) {
            this.handler = handler;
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
        if (waiting.get() >= MAX_WAITING) {
            ClientLog.warn(
                    "a handler of presence is too slow, and misses that {0} {1}",
                    event.instance().id(), event.kind());
            return;
        }
        waiting.incrementAndGet();
        tasks.add(() -> {
            waiting.decrementAndGet();
            if (watchers.contains(watcher)) {
                ClientFailures.thrownBy(() -> watcher.handler.accept(event)).ifPresent(onHandlerFailed);
            }
        });
    }

    /** Calls no handler any more. */
    public void clear() {
        watchers.clear();
    }
}
