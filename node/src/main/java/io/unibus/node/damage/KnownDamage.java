package io.unibus.node.damage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.node.damage.DamagedReplica.State;
import io.unibus.node.disk.DamageEntry;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.damage.StreamLoss;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import javax.inject.Inject;
import javax.inject.Singleton;

/** The last reports of all nodes, including this one, about their disks. Thread-safe; reading takes no lock. */
@Singleton
public final class KnownDamage implements StreamDamage {
    /** Outlasts a restart of the reporting node. A node that is away for longer counts as missing anyway. */
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private final Map<String, Report> byNode = new TreeMap<>();

    private volatile Map<String, List<DamagedReplica>> byStream = Map.of();
    private volatile Consumer<String> suspicions = stream -> {};
    private volatile Consumer<String> newDamage = stream -> {};

    private record Report(List<DamagedReplica> replicas, Deadline end) {}

    @Inject
    public KnownDamage(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void onSuspicion(Consumer<String> listener) {
        suspicions = listener;
    }

    /** Sets who is told the name of each stream of which a further replica turns out to be damaged. */
    void onNewDamage(Consumer<String> listener) {
        newDamage = listener;
    }

    /** Replaces the report of a node, and forgets those that are too old. */
    void put(String node, List<DamagedReplica> replicas) {
        Set<String> streams = new HashSet<>();
        synchronized (this) {
            replicas.stream()
                    .filter(replica ->
                            replica.isOpen() && !damagedNodes(replica.stream()).contains(node))
                    .forEach(replica -> streams.add(replica.stream()));
            byNode.put(node, new Report(replicas, Deadline.in(LIFETIME, nanoTime)));
            byNode.values().removeIf(report -> report.end().hasPassed());
            byStream = byNode.values().stream()
                    .flatMap(report -> report.replicas().stream())
                    .collect(Collectors.groupingBy(DamagedReplica::stream, TreeMap::new, Collectors.toList()));
        }
        streams.forEach(newDamage);
    }

    /** Returns all damaged replicas, ordered by stream and node. */
    public List<DamagedReplica> all() {
        return byStream.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the most replicas of one stream that do not count. */
    public int mostDamagedNodes() {
        return byStream.keySet().stream()
                .mapToInt(stream -> damagedNodes(stream).size())
                .max()
                .orElse(0);
    }

    /** Returns the nodes whose replica cannot be the source of a copy, which includes those with an accepted loss. */
    Set<String> imperfectNodes(String stream) {
        return replicasOf(stream).stream().map(DamagedReplica::node).collect(Collectors.toSet());
    }

    /** Returns the other nodes that cannot repair a node's replica. One with only damaged Raft files can fill a hole. */
    Set<String> unfitFor(String node, String stream) {
        boolean hasHole = replicasOf(stream).stream().anyMatch(it -> it.node().equals(node) && it.hasHole());
        return replicasOf(stream).stream()
                .filter(it -> !it.node().equals(node) && (!hasHole || it.lacksRecords()))
                .map(DamagedReplica::node)
                .collect(Collectors.toSet());
    }

    List<DamagedReplica> replicasOf(String stream) {
        return byStream.getOrDefault(stream, List.of());
    }

    @Override
    public void suspect(String stream) {
        suspicions.accept(stream);
    }

    @Override
    public Set<String> damagedNodes(String stream) {
        return replicasOf(stream).stream()
                .filter(DamagedReplica::isOpen)
                .map(DamagedReplica::node)
                .collect(Collectors.toSet());
    }

    @Override
    public Optional<StreamLoss> lossOf(String stream) {
        List<DamagedReplica> replicas = replicasOf(stream);
        boolean isAccepted = replicas.stream().noneMatch(DamagedReplica::isOpen);
        if (replicas.isEmpty() || !(isAccepted || replicas.stream().anyMatch(it -> it.state() == State.LOST))) {
            return Optional.empty();
        }
        List<DamagedReplica> ranges =
                replicas.stream().filter(it -> it.fault().hasRecords()).toList();
        return Optional.of(new StreamLoss(
                stream,
                ranges.stream().mapToLong(it -> it.fault().first()).min().orElse(1),
                ranges.stream().mapToLong(it -> it.fault().last()).max().orElse(0),
                replicas.stream()
                        .map(DamagedReplica::foundAt)
                        .max(Comparator.naturalOrder())
                        .orElseThrow(),
                isAccepted,
                replicas.stream().allMatch(it -> it.fault().equals(DamageEntry.GONE))));
    }
}
