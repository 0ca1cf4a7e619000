package io.unibus.gateway.session;

import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.RoomId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The saved positions that subscriptions use. The client keeps only other clients from using them too. Thread-safe. */
public final class SavedPositions {
    private static final int HAND_OVER_SECONDS = 5;

    private record Use(BooleanSupplier isEnding, CompletableFuture<Boolean> freed) {}

    private final Map<String, Use> uses = new ConcurrentHashMap<>();

    /** Takes a name, and returns the action that frees it. It waits for a reader that is about to free it, or throws {@code state-in-use}. */
    public Runnable reserve(RoomId room, String name, BooleanSupplier isEnding) {
        String key = room + " " + name;
        Use earlier = uses.get(key);
        if (earlier != null && earlier.isEnding().getAsBoolean()) {
            earlier.freed()
                    .completeOnTimeout(false, HAND_OVER_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
        Use own = new Use(isEnding, new CompletableFuture<>());
        if (uses.putIfAbsent(key, own) != null) {
            throw new GatewayException(
                    "state-in-use",
                    "another subscription uses the saved position " + name + ": cancel it, or choose another name");
        }
        return () -> {
            uses.remove(key);
            own.freed().complete(true);
        };
    }
}
