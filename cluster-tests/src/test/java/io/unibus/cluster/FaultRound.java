package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One fault from its beginning until all nodes serve again. No node may take it for damage to its disk, and no fault of
 * the network may end a server.
 */
public final class FaultRound {
    /** The faults during which the nats-servers of the victims still count for the quorum. */
    private static final Set<FaultKind> LEAVES_SERVERS = Set.of(
            FaultKind.KILL_CHILD,
            FaultKind.PAUSE_JVM,
            FaultKind.UNREAD_LOG,
            FaultKind.WRONG_CLOCK,
            FaultKind.CONGEST,
            FaultKind.SLOW_LINKS);

    /** The faults that leave the victims running without a quorum. */
    private static final Set<FaultKind> CUTS_OFF =
            Set.of(FaultKind.ISOLATE, FaultKind.MUTE, FaultKind.PAUSE_CHILD, FaultKind.PAUSE_LEADER);

    /** The silence after which a node replaces its server, which ends a pause of that server. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(60);

    private final Cluster cluster;
    private final FaultKind kind;
    private final List<ClusterNode> victims;

    public FaultRound(Cluster cluster, FaultKind kind, List<ClusterNode> victims) {
        this.cluster = cluster;
        this.kind = kind;
        this.victims = List.copyOf(victims);
    }

    /**
     * Causes the fault, runs an action, undoes the fault, and waits until all nodes are ready.
     *
     * @param meanwhile the action while the fault lasts
     */
    public Fault run(Runnable meanwhile) {
        Timeline.print("causing " + kind + " of " + victims);
        List<Proc> spared = kind.isOfNetwork() ? servers() : List.of();
        long begin = System.nanoTime();
        victims.forEach(victim -> kind.strike(cluster, victim));
        long struck = System.nanoTime();
        meanwhile.run();
        if (kind == FaultKind.UNREAD_LOG) {
            victims.forEach(victim -> assertThat(DamageReports.findings(victim).orElse(0L))
                    .as("false alarms of %s", victim)
                    .isZero());
        }
        long healing = endOfFault(begin);
        victims.forEach(victim -> kind.undo(cluster, victim));
        victims.forEach(ClusterNode::awaitReady);
        cluster.awaitRecovered();
        if (!kind.sparesData()) {
            cluster.awaitReplicas(cluster.size());
        }
        assertThat(spared).as("the servers from before %s", kind).allMatch(Proc::isRunning, "still runs");
        DamageReports.requireNoneLogged(cluster);
        Timeline.print("recovered from " + kind);
        return new Fault(kind.toString(), numbers(victims), withoutQuorum(), begin, struck, healing, System.nanoTime());
    }

    public Fault run(Duration hold) {
        return run(() -> Await.pause(hold));
    }

    private List<Proc> servers() {
        return cluster.nodes().stream().map(node -> node.process().child()).toList();
    }

    /** Returns the time until which the fault has surely lasted. */
    private long endOfFault(long begin) {
        long lasted = System.nanoTime() - begin;
        boolean pausesServer = kind == FaultKind.PAUSE_CHILD || kind == FaultKind.PAUSE_LEADER;
        return begin + (pausesServer ? Math.min(lasted, SILENCE_LIMIT.toNanos()) : lasted);
    }

    private Set<Integer> withoutQuorum() {
        if (cluster.size() - victims.size() < cluster.quorum() && !LEAVES_SERVERS.contains(kind)) {
            return numbers(cluster.nodes());
        }
        return CUTS_OFF.contains(kind) ? numbers(victims) : Set.of();
    }

    private static Set<Integer> numbers(List<ClusterNode> nodes) {
        return nodes.stream().map(ClusterNode::number).collect(Collectors.toSet());
    }
}
