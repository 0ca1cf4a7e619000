package io.unibus.client.internal.room;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Repeats hints after a delay, since the node that answers may be behind the one that has sent a hint. Hints that come close together are
 * repeated as one. Thread-safe.
 */
final class RepeatedHints {
    private static final Duration GATHERING_TIME = Duration.ofMillis(500);

    private final ClientRuntime runtime;
    private final Duration delay;
    private final Consumer<List<RoomId>> onDue;

    @GuardedBy("this")
    private final Set<RoomId> gathered = new LinkedHashSet<>();

    RepeatedHints(ClientRuntime runtime, Duration delay, Consumer<List<RoomId>> onDue) {
        this.runtime = runtime;
        this.delay = delay;
        this.onDue = onDue;
    }

    synchronized void add(List<RoomId> rooms) {
        if (gathered.isEmpty()) {
            runtime.schedule(GATHERING_TIME, this::scheduleGathered);
        }
        gathered.addAll(rooms);
    }

    private synchronized void scheduleGathered() {
        List<RoomId> rooms = List.copyOf(gathered);
        gathered.clear();
        runtime.schedule(delay, () -> onDue.accept(rooms));
    }
}
