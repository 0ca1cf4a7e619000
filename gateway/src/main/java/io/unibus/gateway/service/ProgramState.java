package io.unibus.gateway.service;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Tells the offers and the work of one program when it is frozen. Thread-safe. */
public final class ProgramState {
    private static final AtomicLong LAST_ID = new AtomicLong();

    private final String id = Long.toString(LAST_ID.incrementAndGet());
    private final AtomicBoolean isFrozen = new AtomicBoolean();
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();

    private final Map<Runnable, Duration> alarms = new ConcurrentHashMap<>();
    private volatile long awakeAt = System.nanoTime();

    /** Returns a name that no other program of this gateway has. */
    public String id() {
        return id;
    }

    public boolean isFrozen() {
        return isFrozen.get();
    }

    /** Takes what one look at the program has shown, and returns whether that is a change. */
    public boolean setFrozen(boolean frozen) {
        boolean isChanged = isFrozen.getAndSet(frozen) != frozen;
        if (isChanged) {
            watchers.forEach(Runnable::run);
        }
        if (frozen) {
            long nanos = System.nanoTime() - awakeAt;
            alarms.forEach((action, time) -> {
                if (time.toNanos() <= nanos && alarms.remove(action) != null) {
                    action.run();
                }
            });
        } else {
            awakeAt = System.nanoTime();
        }
        return isChanged;
    }

    /** Runs an action at the first look that finds the program frozen for so long, and returns the action that prevents this. */
    public Runnable whenFrozenFor(Duration time, Runnable action) {
        alarms.put(action, time);
        return () -> alarms.remove(action);
    }

    /** Adds an action for each change, and returns the action that removes it. */
    public Runnable watch(Runnable watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }
}
