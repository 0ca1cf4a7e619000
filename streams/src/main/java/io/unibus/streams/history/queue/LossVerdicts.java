package io.unibus.streams.history.queue;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.damage.StreamLoss;
import io.unibus.streams.history.stream.KnownDamage;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Decides whether a record that a queue lacks is lost, or only missing on the replica that has answered. Members give a queue up
 * after a loss, so in a cluster the nodes first get time to check their replicas. Thread-safe.
 */
final class LossVerdicts {
    /** The time for a check. It is shorter than the patience of a client, which then learns of the loss. */
    static final Duration CHECK_TIME = Duration.ofSeconds(20);

    /** The time without a lack after which the next one needs a new check. */
    private static final Duration MEMORY = Duration.ofMinutes(1);

    private record Lacks(long firstAt, long lastAt) {}

    private final StreamDamage damage;
    private final LongSupplier nanoTime;
    private final Map<RoomId, Lacks> lacks = new ConcurrentHashMap<>();

    LossVerdicts(StreamDamage damage, LongSupplier nanoTime) {
        this.damage = damage;
        this.nanoTime = nanoTime;
    }

    /**
     * Has both streams of a queue checked, since a lost catalog looks like a lost part of the log. Returns if the lack is a loss.
     *
     * @throws StreamUnavailableException when another replica may have the record
     */
    void confirmLoss(RoomId room, QueueStream stream) {
        List<String> names = streamsOf(room);
        names.forEach(damage::suspect);
        if (isBeingRepaired(room)) {
            lacks.remove(room);
            throw new StreamUnavailableException("a replica of queue " + room + " is damaged, and awaits its repair");
        }
        if (names.stream().allMatch(name -> damage.lossOf(name).isEmpty())
                && stream.isInCluster()
                && !hasHadTimeToCheck(room)) {
            throw new StreamUnavailableException(
                    "a replica of queue " + room + " lacks a record, and is being checked");
        }
    }

    /** Returns whether a replica is damaged while another is whole. */
    boolean isBeingRepaired(RoomId room) {
        return streamsOf(room).stream().anyMatch(name -> new KnownDamage(damage, name).isCurable());
    }

    Optional<StreamLoss> lossOfLog(RoomId room) {
        return damage.lossOf(BusSubjects.historyStream(room));
    }

    boolean hasLossInSecondStream(RoomId room) {
        return damage.lossOf(StreamNames.ofQueue(room)).isPresent();
    }

    private static List<String> streamsOf(RoomId room) {
        return List.of(BusSubjects.historyStream(room), StreamNames.ofQueue(room));
    }

    /** Covers the gaps that no check finds, such as those of a partial snapshot. */
    private boolean hasHadTimeToCheck(RoomId room) {
        long now = nanoTime.getAsLong();
        lacks.values().removeIf(old -> now - old.lastAt() > MEMORY.toNanos());
        Lacks noted = lacks.compute(room, (any, old) -> new Lacks(old == null ? now : old.firstAt(), now));
        return now - noted.firstAt() >= CHECK_TIME.toNanos();
    }
}
