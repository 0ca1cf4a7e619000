package io.unibus.node.damage;

import io.nats.client.Connection;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.bus.BusChild;
import io.unibus.node.damage.DiskRequest.Action;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.disk.StreamKinds;
import io.unibus.protocol.JsonWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the damaged replicas of this node in a cluster. It has their leaders verified, restarts the server without them, and
 * verifies the copies that the server then fetches. Thread-safe, but only one thread may make the steps of each kind.
 */
final class ReplicaRepair {
    private static final Logger log = LoggerFactory.getLogger(ReplicaRepair.class);
    private static final Duration STEP_DOWN_LIMIT = Duration.ofSeconds(1);
    private static final int MAX_ATTEMPTS = 3;
    private static final long SPARE_BYTES = 64L << 20;
    private static final int MAX_BACKOFF_MILLIS = 2_000;

    private final String ownName;
    private final boolean isAutomatic;
    private final BusChild child;
    private final StoreGuard guard;
    private final ServerSurveys servers;
    private final KnownDamage known;
    private final DiskCheck check;
    private final Set<String> requested = ConcurrentHashMap.newKeySet();
    private final Map<String, String> obstacles = new ConcurrentHashMap<>();
    private volatile Set<String> lost = Set.of();
    private volatile boolean isClaiming;

    ReplicaRepair(
            String ownName,
            boolean isAutomatic,
            BusChild child,
            ServerSurveys servers,
            KnownDamage known,
            DiskCheck check) {
        this.ownName = ownName;
        this.isAutomatic = isAutomatic;
        this.child = child;
        this.guard = child.storeGuard();
        this.servers = servers;
        this.known = known;
        this.check = check;
    }

    /** Permits the repair of the present damage, also where it is not automatic. */
    void request() {
        requested.addAll(streamsIn(Phase.DAMAGED));
        obstacles.clear();
    }

    boolean isLost(String stream) {
        return lost.contains(stream);
    }

    String obstacleOf(String stream) {
        return obstacles.getOrDefault(stream, "");
    }

    boolean isRepairing() {
        return isClaiming || guard.hasApprovedRepair() || !lost.containsAll(streamsIn(Phase.COPYING));
    }

    private List<String> streamsIn(Phase phase) {
        return guard.damage().entries().stream()
                .filter(entry -> entry.phase() == phase)
                .map(DamageEntry::stream)
                .toList();
    }

    private RepairPolicy policy() throws InterruptedException {
        return new RepairPolicy(ownName, servers.replicas(), known::imperfectNodes);
    }

    /** Gives up the lead of each damaged replica. It must not wait behind a check, since readers wait for it. */
    void yieldLeads() throws InterruptedException {
        List<String> streams = new ArrayList<>(streamsIn(Phase.DAMAGED));
        streams.addAll(streamsIn(Phase.COPYING));
        if (streams.isEmpty()) {
            lost = Set.of();
            return;
        }
        RepairPolicy policy = policy();
        if (policy.survey().meta().isPresent()) {
            lost = Set.copyOf(streams.stream().filter(policy::isLost).toList());
        }
        for (String stream : streams) {
            Optional<String> successor = policy.successor(stream);
            if (successor.isPresent()) {
                stepDown(stream, successor.get());
            }
        }
    }

    private void stepDown(String stream, String successor) throws InterruptedException {
        boolean isMeta = stream.equals(ReplicaFolder.META);
        Connection connection = isMeta
                ? child.systemConnection()
                : StreamKinds.isBucket(stream) ? child.controlConnection() : child.historyConnection();
        log.info("handing the lead of {} to {}, whose replica is whole", stream, successor);
        connection.request(
                isMeta ? "$JS.API.META.LEADER.STEPDOWN" : "$JS.API.STREAM.LEADER.STEPDOWN." + stream,
                JsonWriter.object(json -> json.object("placement", to -> to.field("preferred", successor))),
                STEP_DOWN_LIMIT);
    }

    /** Verifies the copies that have arrived, and begins the repairs that are safe now. */
    void advance() throws InterruptedException {
        try {
            if (!streamsIn(Phase.COPYING).isEmpty()) {
                finishCopies();
            }
            if (!streamsIn(Phase.DAMAGED).isEmpty()) {
                beginRepairs();
            }
        } catch (IOException e) {
            streamsIn(Phase.DAMAGED).forEach(stream -> obstacles.put(stream, String.valueOf(e.getMessage())));
        }
    }

    private void finishCopies() throws IOException, InterruptedException {
        RepairPolicy policy = policy();
        for (DamageEntry entry : guard.damage().entries()) {
            String stream = entry.stream();
            boolean isDone = entry.phase() == Phase.COPYING
                    && (policy.isDeleted(stream)
                            || (policy.isCopied(stream)
                                    && check.run(stream::equals, CheckProgress.NONE)
                                            .unchecked()
                                            .isEmpty()));
            if (isDone && guard.damage().remove(entry)) { // a fault of the copy would have replaced the entry
                guard.setAside().delete(stream);
                log.info("the replica of {} is whole again", stream);
            }
        }
    }

    private void beginRepairs() throws IOException, InterruptedException {
        if (!child.isReady() || guard.hasApprovedRepair()) {
            return;
        }
        RepairPolicy policy = policy();
        Map<String, String> sources = new TreeMap<>();
        long free = guard.store().toFile().getUsableSpace() - SPARE_BYTES;
        for (String stream : streamsIn(Phase.DAMAGED)) {
            long bytes = Optional.ofNullable(policy.survey().streams().get(stream))
                    .map(group -> group.fullest().digest().bytes())
                    .orElse(0L);
            String obstacle = obstacleTo(stream, policy, bytes <= free);
            obstacles.put(stream, obstacle);
            if (obstacle.isEmpty()) {
                sources.put(stream, policy.source(stream).orElseThrow());
                free -= bytes;
            }
        }
        if (!sources.isEmpty()) {
            requireNoOtherRepair(policy);
            verify(sources);
            restartWithout(sources);
        }
    }

    private String obstacleTo(String stream, RepairPolicy policy, boolean hasSpace) {
        if (!isAutomatic && !requested.contains(stream)) {
            return "--disk-repair is manual: run `unibus verify --repair` on " + ownName;
        }
        if (guard.setAside().copiesOf(stream) >= MAX_ATTEMPTS && !requested.contains(stream)) {
            return MAX_ATTEMPTS + " copies in a row were damaged again: replace the disk";
        }
        if (policy.source(stream).isEmpty()) {
            return "no whole replica leads: start the nodes that do not run";
        }
        if (!policy.mayRestart()) {
            return "the cluster would lose a quorum while " + ownName + " restarts its server";
        }
        return hasSpace ? "" : "the disk has no space for a second copy";
    }

    /** Has each leader read its replica, and drops the streams for which it does not vouch. */
    private void verify(Map<String, String> sources) throws IOException, InterruptedException {
        for (String leader : new HashSet<>(sources.values())) {
            List<String> streams = sources.keySet().stream()
                    .filter(stream -> leader.equals(sources.get(stream)))
                    .toList();
            Optional<DiskReport> report =
                    DiskRequest.check(streams).ask(child.controlConnection(), leader, CheckProgress.NONE);
            for (String stream : streams) {
                if (report.filter(it -> it.vouchesFor(stream)).isEmpty()) {
                    sources.remove(stream);
                    obstacles.put(stream, "its leader " + leader + " is not verified: upgrade or check that node");
                }
            }
        }
    }

    /**
     * Restarts the server without the streams whose verified leaders still lead. A node makes its claim before it asks the others for
     * theirs, so of two that begin together at least one sees the other.
     */
    private void restartWithout(Map<String, String> sources) throws IOException, InterruptedException {
        isClaiming = true;
        try {
            RepairPolicy policy = policy();
            sources.entrySet()
                    .removeIf(source -> !policy.source(source.getKey()).equals(Optional.of(source.getValue())));
            if (!sources.isEmpty() && policy.mayRestart()) {
                requireNoOtherRepair(policy);
                guard.approveRepair(sources.keySet());
                requested.removeAll(sources.keySet());
                child.restart("damaged replicas are copied again");
            }
        } catch (IOException e) {
            isClaiming = false;
            Thread.sleep(ThreadLocalRandom.current().nextInt(MAX_BACKOFF_MILLIS));
            throw e;
        } finally {
            isClaiming = false;
        }
    }

    private void requireNoOtherRepair(RepairPolicy policy) throws IOException, InterruptedException {
        for (String node : policy.survey().servers()) {
            if (!node.equals(ownName)
                    && DiskRequest.of(Action.REPORT)
                            .ask(child.controlConnection(), node, CheckProgress.NONE)
                            .filter(DiskReport::isRepairing)
                            .isPresent()) {
                throw new IOException("node " + node + " is repairing its own disk");
            }
        }
    }
}
