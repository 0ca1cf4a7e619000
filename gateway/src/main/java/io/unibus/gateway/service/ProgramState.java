package io.unibus.gateway.service;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tells the offers of one program when it freezes, and when it continues. Thread-safe. */
public final class ProgramState {
    private final AtomicBoolean isFrozen = new AtomicBoolean();
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();

    boolean isFrozen() {
        return isFrozen.get();
    }

    /** Sets the state, and returns whether that has changed it. */
    public boolean setFrozen(boolean frozen) {
        boolean isChanged = isFrozen.getAndSet(frozen) != frozen;
        if (isChanged) {
            watchers.forEach(Runnable::run);
        }
        return isChanged;
    }

    /** Adds an action for each change, and returns the action that removes it. */
    Runnable watch(Runnable watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }
}
