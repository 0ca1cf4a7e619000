package io.unibus.node.damage;

import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.StreamReport.Digest;
import io.unibus.bootstrap.SystemAccountMonitor.OrderedReports;
import io.unibus.bootstrap.health.ClusterState.ReplicaState;
import io.unibus.bootstrap.health.ReplicaGroup;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.node.disk.StreamKinds;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the replicas of this node that lack records which another replica has. That shows a hole which was copied, or which the server
 * has tidied up. The replica with more records is right, even against a majority, once its node has read it and found it
 * whole. A damaged replica can have more records too, since the server cannot delete one that it cannot read. So can one that has
 * not applied a purge yet. Thread-safe.
 */
final class ReplicaComparison {
    /** A difference must last this many looks, since replicas apply a purge at different moments. */
    private static final int LOOKS = 10;

    private static final long MILLIS_BETWEEN_LOOKS = 500;
    private static final int MIN_LOOKS_THAT_DIFFER = 3;

    /** While a stream has an age limit, each server applies it by its own clock. */
    private static final Duration CLOCK_ERROR = Duration.ofHours(2);

    private final String ownName;
    private final Supplier<List<ServerReport>> servers;
    private final BiFunction<String, String, Optional<OrderedReports>> inLogOrder;
    private final Function<String, Set<String>> imperfectNodes;
    private final RemoteCheck remote;
    private final InstantSource clock;

    @FunctionalInterface
    interface RemoteCheck {
        /** Has another node read its replica of a stream, and returns whether that is whole. */
        boolean isWhole(String node, String stream) throws IOException, InterruptedException;
    }

    /** @param witness the node whose replica has more records */
    record Difference(String witness, FileFault fault) {}

    /**
     * @param inLogOrder takes a stream and another node
     * @param imperfectNodes returns the nodes whose replica of a stream is no measure
     */
    ReplicaComparison(
            String ownName,
            Supplier<List<ServerReport>> servers,
            BiFunction<String, String, Optional<OrderedReports>> inLogOrder,
            Function<String, Set<String>> imperfectNodes,
            RemoteCheck remote,
            InstantSource clock) {
        this.remote = remote;
        this.ownName = ownName;
        this.servers = servers;
        this.inLogOrder = inLogOrder;
        this.imperfectNodes = imperfectNodes;
        this.clock = clock;
    }

    /**
     * Returns the faults by stream. Returns at once if the first reports agree, and otherwise looks again for some seconds.
     *
     * @param unchecked receives a clause for each difference that cannot be judged
     */
    Map<String, FileFault> faultsOf(Predicate<String> streams, List<ServerReport> first, Consumer<String> unchecked)
            throws InterruptedException {
        Map<String, FileFault> faults = new HashMap<>();
        for (Map.Entry<String, Difference> lasting :
                lastingDifferences(streams, first).entrySet()) {
            String stream = lasting.getKey();
            String witness = lasting.getValue().witness();
            String doubt = stream + " has more records on " + witness + ", whose replica is not verified";
            try {
                if (!differsInLogOrder(stream, witness)) {
                    unchecked.accept(
                            stream + " has more records on " + witness + ", which may be behind with its purges");
                } else if (remote.isWhole(witness, stream)) {
                    faults.put(stream, lasting.getValue().fault());
                } else {
                    unchecked.accept(doubt);
                }
            } catch (IOException e) {
                unchecked.accept(doubt + ": " + e.getMessage());
            }
        }
        return faults;
    }

    /** Returns whether the difference also shows at a moment when the witness has applied all that this replica has. */
    private boolean differsInLogOrder(String stream, String witness) {
        return IntStream.range(0, LOOKS)
                .anyMatch(look -> inLogOrder
                        .apply(stream, witness)
                        .filter(both -> lacks(stream, both.own().digest(), both.other())
                                || gone(both.own()) > gone(both.other()))
                        .isPresent());
    }

    /** Returns how many sequences have no record. That number never falls along Raft's log. */
    private static long gone(StreamReport replica) {
        return replica.digest().lastSequence() - replica.digest().messages();
    }

    private Map<String, Difference> lastingDifferences(Predicate<String> streams, List<ServerReport> first)
            throws InterruptedException {
        Map<String, Difference> faults = new HashMap<>();
        Map<String, Integer> differing = new HashMap<>();
        for (int look = 0; look == 0 || (look < LOOKS && !faults.isEmpty()); look++) {
            Thread.sleep(look == 0 ? 0 : MILLIS_BETWEEN_LOOKS);
            boolean isFirst = look == 0;
            look(isFirst ? first : servers.get(), isFirst ? streams : faults::containsKey)
                    .forEach((stream, verdict) -> {
                        verdict.ifPresentOrElse(fault -> faults.put(stream, fault), () -> faults.remove(stream));
                        differing.merge(stream, 1, Integer::sum);
                    });
        }
        faults.keySet().removeIf(stream -> differing.getOrDefault(stream, 0) < MIN_LOOKS_THAT_DIFFER);
        return faults;
    }

    /** Returns a verdict for each stream whose replica can be compared with another one at this moment. */
    Map<String, Optional<Difference>> look(List<ServerReport> reports, Predicate<String> streams) {
        Map<String, Optional<Difference>> verdicts = new HashMap<>();
        reports.stream()
                .filter(report -> report.name().equals(ownName))
                .flatMap(report -> report.streams().entrySet().stream())
                .filter(own -> streams.test(own.getKey()))
                .forEach(own -> compare(own.getKey(), own.getValue().digest(), reports, verdicts));
        return verdicts;
    }

    private void compare(
            String stream, Digest own, List<ServerReport> reports, Map<String, Optional<Difference>> verdicts) {
        Map<String, StreamReport> held = new HashMap<>();
        reports.forEach(report ->
                Optional.ofNullable(report.streams().get(stream)).ifPresent(one -> held.put(report.name(), one)));
        Set<String> current = ReplicaGroup.of(held, held).replicas().stream()
                .filter(ReplicaState::keepsUp)
                .map(ReplicaState::server)
                .collect(Collectors.toSet());
        if (!current.contains(ownName)) {
            return;
        }
        held.keySet().retainAll(current);
        held.keySet().removeAll(imperfectNodes.apply(stream));
        held.remove(ownName);
        held.forEach((node, other) -> {
            if (lacks(stream, own, other)) {
                verdicts.put(
                        stream,
                        Optional.of(new Difference(
                                node,
                                new FileFault(
                                        "it lacks records that the replica on " + node + " has",
                                        other.digest().firstSequence(),
                                        own.lastSequence()))));
            }
        });
        // Agreement with one replica says little while another cannot be compared.
        if (!held.isEmpty()
                && held.values().stream().allMatch(it -> it.digest().lastSequence() == own.lastSequence())) {
            verdicts.putIfAbsent(stream, Optional.empty());
        }
    }

    private boolean lacks(String stream, Digest own, StreamReport report) {
        Digest other = report.digest();
        boolean hasSameEnd = own.lastSequence() == other.lastSequence();
        if (!StreamKinds.isLog(stream)) {
            return hasSameEnd && own.messages() < other.messages();
        }
        // A replica that catches up is told to leave out what the leader has trimmed meanwhile.
        long trimmed = Math.max(0, other.firstSequence() - own.firstSequence());
        boolean isKept = report.firstExpiry()
                .filter(expiry -> expiry.isBefore(clock.instant().plus(CLOCK_ERROR)))
                .isEmpty();
        return (own.lastSequence() <= other.lastSequence() && own.deleted() - trimmed > other.deleted())
                || (hasSameEnd && isKept && other.deleted() == 0 && own.messages() < other.messages() && trimmed == 0);
    }
}
