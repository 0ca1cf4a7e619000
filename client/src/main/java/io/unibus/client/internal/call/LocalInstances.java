package io.unibus.client.internal.call;

import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.protocol.frame.InstanceId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The instances of this client in a room. A new one begins each day, so that its key protects no more than a day's calls; the
 * previous ones finish their calls. Guarded by the {@code CallLock}.
 */
final class LocalInstances {
    private static final Duration LIFETIME = Duration.ofDays(1);
    /** The time for which a previous instance without calls stays, for those that are on their way to it. */
    private static final long RETIREMENT = Duration.ofMinutes(1).toNanos();

    private final PresenceClock clock;
    private final Supplier<LocalInstance> begin;
    private final Consumer<LocalInstance> onEnd;
    /** The oldest first. */
    private final List<LocalInstance> all = new ArrayList<>();

    private long replaceAt;
    private long retireAt;

    LocalInstances(
            PresenceClock clock, LocalInstance first, Supplier<LocalInstance> begin, Consumer<LocalInstance> onEnd) {
        this.clock = clock;
        this.begin = begin;
        this.onEnd = onEnd;
        this.replaceAt = clock.after(LIFETIME);
        all.add(first);
    }

    LocalInstance current() {
        assert clock.lock().isHeld();
        return all.get(all.size() - 1);
    }

    Optional<LocalInstance> find(InstanceId id) {
        assert clock.lock().isHeld();
        for (LocalInstance instance : all) {
            if (instance.address().id().equals(id)) {
                return Optional.of(instance);
            }
        }
        return Optional.empty();
    }

    List<CallChannel> channels() {
        assert clock.lock().isHeld();
        return all.stream().flatMap(instance -> instance.channels().stream()).toList();
    }

    void tick(long now) {
        if (clock.isDue(replaceAt, now)) {
            replaceAt = clock.after(LIFETIME);
            retireAt = now + RETIREMENT;
            all.add(begin.get());
        }
        for (LocalInstance instance : List.copyOf(all)) {
            instance.tick(now);
            if (!instance.equals(current()) && now > retireAt && !instance.hasCalls()) {
                all.remove(instance);
                end(instance);
            }
        }
    }

    void close() {
        all.forEach(this::end);
    }

    private void end(LocalInstance instance) {
        onEnd.accept(instance);
        instance.close();
    }
}
