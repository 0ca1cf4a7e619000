package io.unibus.node.damage;

import io.nats.client.Connection;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.bus.BusChild;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.damage.DiskRequest.Action;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.disk.StreamKinds;
import io.unibus.node.restart.StopCause;
import io.unibus.node.restart.StopKeeper;
import io.unibus.node.restart.StopPolicy.Decision;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.nats.ApiSubjects;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins the repairs of this node's replicas in a cluster. It hands their leads over, has the leaders verified, and reports that the
 * server needs a restart, before which the {@link StoreGuard} moves the files. Thread-safe, but only one thread may make the steps of
 * each kind.
 */
final class ReplicaRepair {
    private static final Logger log = LoggerFactory.getLogger(ReplicaRepair.class);
    private static final Duration STEP_DOWN_LIMIT = Duration.ofSeconds(1);
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_JITTER_MILLIS = 2_000;

    private final String ownName;
    private final boolean isAutomatic;
    private final BusChild child;
    private final StoreGuard guard;
    private final ServerSurveys servers;
    private final KnownDamage known;
    private final RepairCheck check;
    private final StopKeeper stops;
    private final Set<String> requested = ConcurrentHashMap.newKeySet();
    private final Map<String, String> obstacles = new ConcurrentHashMap<>();
    private volatile Optional<RepairPolicy> latest = Optional.empty();

    ReplicaRepair(
            NodeConfig config,
            BusChild child,
            ServerSurveys servers,
            KnownDamage known,
            RepairCheck check,
            StopKeeper stops) {
        this.ownName = config.name();
        this.isAutomatic = config.repairsDisk();
        this.child = child;
        this.guard = child.storeGuard();
        this.servers = servers;
        this.known = known;
        this.check = check;
        this.stops = stops;
    }

    /** Permits the repair of the present damage, also where it is not automatic. */
    void request() {
        requested.addAll(streamsIn(Phase.DAMAGED));
        obstacles.clear();
    }

    boolean isLost(String stream) {
        return latest.filter(policy -> policy.isLost(stream)).isPresent();
    }

    String obstacleOf(String stream) {
        return obstacles.getOrDefault(stream, "");
    }

    /** Returns whether a copy is under way. One without a source or space may wait for ever, and must not hold up other nodes. */
    boolean isCopying() {
        return !guard.hasWriteFailed()
                && streamsIn(Phase.COPYING).stream()
                        .anyMatch(stream -> latest.map(it -> it.source(stream).isPresent() && !it.keepsUp(stream))
                                .orElse(true));
    }

    private List<String> streamsIn(Phase phase) {
        return guard.damage().entries().stream()
                .filter(entry -> entry.phase() == phase)
                .map(DamageEntry::stream)
                .toList();
    }

    private RepairPolicy policy() throws InterruptedException {
        return new RepairPolicy(ownName, servers.replicas(), stream -> known.unfitFor(ownName, stream));
    }

    /** Keeps each damaged replica from leading. It must not wait behind a check, since readers wait for it. */
    void yieldLeads() throws InterruptedException {
        StopKeeper.Observation observation = stops.observe();
        List<DamageEntry> open = guard.damage().entries().stream()
                .filter(entry -> entry.phase() != Phase.ACCEPTED)
                .toList();
        if (open.isEmpty()) {
            latest = Optional.empty();
            observation.report(StopCause.EXPOSED_HOLE, false);
            observation.report(StopCause.SILENT_HOLE, false);
            return;
        }
        RepairPolicy policy = policy();
        if (policy.survey().meta().isPresent()) {
            latest = Optional.of(policy);
        }
        for (DamageEntry entry : open) {
            guard.damage().change(entry, policy.phaseOf(entry, attemptsAt(entry.stream()) > 0));
            Optional<String> successor = policy.successor(entry.stream());
            if (successor.isPresent()) {
                stepDown(entry.stream(), successor.get());
            }
        }
        observation.report(StopCause.EXPOSED_HOLE, open.stream().anyMatch(policy::isExposed));
        observation.report(
                StopCause.SILENT_HOLE,
                open.stream().anyMatch(policy::isUnwatched) && servers.own().isEmpty());
    }

    private int attemptsAt(String stream) {
        return guard.setAside().copiesOf(stream).size();
    }

    private void stepDown(String stream, String successor) throws InterruptedException {
        boolean isMeta = stream.equals(ReplicaFolder.META);
        Connection connection = isMeta
                ? child.systemConnection()
                : StreamKinds.isBucket(stream) ? child.controlConnection() : child.historyConnection();
        log.info("handing the lead of {} to {}, whose replica is whole", stream, successor);
        connection.request(
                isMeta ? ApiSubjects.META_STEP_DOWN : ApiSubjects.STEP_DOWN + stream,
                JsonWriter.object(json -> json.object("placement", to -> to.field("preferred", successor))),
                STEP_DOWN_LIMIT);
    }

    /** Ends the findings that no longer hold, and reports the restarts that the others need. */
    void advance() throws InterruptedException {
        StopKeeper.Observation observation = stops.observe();
        requested.retainAll(streamsIn(Phase.DAMAGED));
        Map<StopCause, Set<String>> needs = new EnumMap<>(StopCause.class);
        List<DamageEntry> entries = guard.damage().entries().stream()
                .filter(entry -> entry.phase() != Phase.ACCEPTED || attemptsAt(entry.stream()) > 0)
                .toList();
        if (!entries.isEmpty()) {
            RepairPolicy policy = policy();
            for (DamageEntry entry : entries) {
                try {
                    needOf(entry, policy)
                            .ifPresent(cause -> needs.computeIfAbsent(cause, first -> new HashSet<>())
                                    .add(entry.stream()));
                } catch (IOException e) {
                    obstacles.put(entry.stream(), String.valueOf(e.getMessage()));
                }
            }
            for (Map.Entry<StopCause, Set<String>> need : needs.entrySet()) {
                Decision decision = observation.claim(need.getKey(), policy.keepsQuorum());
                String obstacle = (decision == Decision.CLAIMED
                                ? confirm(observation, need.getKey(), need.getValue())
                                : decision)
                        .obstacle();
                need.getValue().forEach(stream -> obstacles.put(stream, obstacle));
            }
        }
        RepairPolicy.CAUSES.stream()
                .filter(cause -> !needs.containsKey(cause))
                .forEach(cause -> observation.report(cause, false));
    }

    private Optional<StopCause> needOf(DamageEntry entry, RepairPolicy policy)
            throws IOException, InterruptedException {
        String stream = entry.stream();
        boolean isInPlace = entry.phase() == Phase.DAMAGED;
        String obstacle = isInPlace ? obstacleTo(stream, policy) : obstacleToCopy(entry, policy);
        if (isInPlace && obstacle.isEmpty()) {
            return Optional.of(RepairPolicy.repair(entry, requested.contains(stream)));
        }
        obstacles.put(stream, obstacle);
        check.settle(entry, policy);
        return policy.source(stream).isPresent() || attemptsAt(stream) == 0
                ? Optional.empty()
                : policy.putBack(entry, check.originalEnd(stream));
    }

    private String obstacleToCopy(DamageEntry entry, RepairPolicy policy) {
        String ofSpace = check.hasSpace(0) ? "" : "the disk is full: free space, or move DATA/jetstream/damaged away";
        if (!policy.isStranded(entry)) {
            return ofSpace;
        }
        // A majority has each acknowledged entry, so the longest log of all other replicas has them all.
        boolean areOthersSound = policy.isDeadlocked(entry.stream())
                && Set.of(ownName).containsAll(known.imperfectNodes(entry.stream()));
        return areOthersSound ? DamagedReplica.LACKS_RAFT : DamagedReplica.STRANDED;
    }

    private String obstacleTo(String stream, RepairPolicy policy) throws IOException, InterruptedException {
        if (!isAutomatic && !requested.contains(stream)) {
            return "--disk-repair is manual: run `unibus verify --repair` on " + ownName;
        }
        if (attemptsAt(stream) >= MAX_ATTEMPTS && !requested.contains(stream)) {
            return MAX_ATTEMPTS + " copies in a row were damaged again: replace the disk";
        }
        Optional<String> source = policy.source(stream);
        if (source.isEmpty()) {
            return "no whole replica leads: start the nodes that do not run";
        }
        if (!check.hasSpace(policy.bytesOf(stream))) {
            return "the disk has no space for a second copy";
        }
        return check.isVerified(source.get(), stream)
                ? ""
                : "its leader " + source.get() + " is not verified: upgrade or check that node";
    }

    /** Asks the other nodes, and then the servers, so that a node which has left in between is missed by the survey. */
    private Decision confirm(StopKeeper.Observation observation, StopCause cause, Set<String> streams)
            throws InterruptedException {
        boolean isOtherRepairing = DiskRequest.of(Action.REPORT)
                .busyAmong(servers.others(), child::controlConnection)
                .isPresent();
        Decision decision = observation.confirm(
                cause,
                policy().keepsQuorum(),
                isOtherRepairing,
                () -> guard.approveMove(streams, RepairPolicy.PUT_BACK.contains(cause)));
        if (isOtherRepairing) {
            Thread.sleep(ThreadLocalRandom.current().nextInt(MAX_JITTER_MILLIS));
        }
        return decision;
    }
}
