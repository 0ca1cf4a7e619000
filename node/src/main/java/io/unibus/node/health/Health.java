package io.unibus.node.health;

import io.unibus.node.bus.NodeBus;
import io.unibus.node.health.Finding.Kind;
import io.unibus.protocol.JsonWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The verdict on a node and its cluster, which the status, the console and the commands all show. A node is ready exactly
 * if it is healthy or degraded, and healthy exactly if it has no problem.
 *
 * @param summary the consequence for users, as one sentence
 * @param problems the worst first
 */
public record Health(Verdict verdict, String summary, List<Finding> problems) {
    /** The verdicts, the best first. */
    public enum Verdict {
        HEALTHY,
        DEGRADED,
        NO_QUORUM,
        /** This node cannot serve, for another reason than the quorum. */
        NOT_READY
    }

    public Health {
        problems = problems.stream()
                .sorted(Comparator.comparing(Finding::severity))
                .toList();
    }

    /**
     * Judges a node.
     *
     * @param failedChecks the results of the checks of readiness that failed, by name
     * @param ofHost the problems of disk, certificate and backups
     */
    static Health of(
            Map<String, String> failedChecks,
            Optional<ClusterFacts> cluster,
            Optional<Histories> histories,
            List<Finding> ofHost) {
        boolean isReady = failedChecks.isEmpty();
        boolean hasQuorum =
                isReady || cluster.filter(ClusterFacts::showsNoQuorum).isEmpty();
        List<Finding> problems = new ArrayList<>();
        if (hasQuorum) {
            failedChecks.forEach((name, result) -> problems.add(failedCheck(name, result)));
        }
        cluster.ifPresent(facts -> problems.addAll(ClusterFindings.of(facts, histories, hasQuorum)));
        problems.addAll(ofHost);
        if (!hasQuorum) {
            return new Health(
                    Verdict.NO_QUORUM,
                    "The cluster refuses requests for rooms and users until most of its nodes agree again.",
                    problems);
        }
        if (!isReady) {
            return new Health(Verdict.NOT_READY, "This node cannot serve now.", problems);
        }
        String summary = cluster.filter(facts -> facts.state().clusterSize() > 1)
                .map(facts -> tolerance(facts, problems.stream().anyMatch(problem -> problem.kind() == Kind.DAMAGE)))
                .orElse(problems.isEmpty() ? "The node works." : "The node works, but needs attention.");
        return new Health(problems.isEmpty() ? Verdict.HEALTHY : Verdict.DEGRADED, summary, problems);
    }

    private static Finding failedCheck(String name, String result) {
        if (name.equals("store")) {
            return Finding.critical(
                    Kind.STORE,
                    Sentences.of("the store cannot be written: " + result),
                    "Check the disk and the log of this node, and in a cluster whether the other nodes run.");
        }
        return switch (result) {
            case NodeBus.YIELDED ->
                Finding.critical(
                        Kind.BUS,
                        Sentences.of(result),
                        "Peers that reach no other node stay, but do not hear all others until the route is back.");
            case NodeBus.DISMISSED ->
                Finding.critical(Kind.BUS, Sentences.of(result), "Stop this node if the congestion lasts.");
            default ->
                Finding.critical(
                        Kind.BUS,
                        Sentences.of("peers cannot connect: " + result),
                        "The node restarts its nats-server by itself. If that lasts, read the log of this node.");
        };
    }

    private static String tolerance(ClusterFacts facts, boolean isDamaged) {
        int more = facts.tolerance();
        if (more > 0) {
            return "The cluster works, and survives the loss of any "
                    + Sentences.byNumber(more, "one node.", more + " nodes.");
        }
        if (isDamaged) {
            return "The cluster works, but the loss of one more node can lose data.";
        }
        if (!facts.state().routes().gaps().isEmpty()) {
            return "The cluster works, but the loss of a node that joins the others stops it.";
        }
        return facts.state().tolerance() > 0
                ? "The cluster works, but a history would not survive the loss of one more node."
                : "The cluster works, and the loss of one more node stops it.";
    }

    /** Returns the same verdict, with problems that name no user, room or peer. */
    public Health withoutNames() {
        return new Health(
                verdict,
                summary,
                problems.stream().map(Finding::withoutNames).distinct().toList());
    }

    /** Writes the fields of {@code health} in the status. */
    public void writeFields(JsonWriter json) {
        json.field("verdict", verdict.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        json.field("summary", summary);
        json.array("problems", problems, Finding::writeFields);
    }
}
