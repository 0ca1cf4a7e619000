package io.unibus.bootstrap.health;

import io.nats.client.Message;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.SystemAccountMonitor;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.nats.ApiSubjects;
import io.unibus.store.nats.ServerJson;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Raft groups that this node's server leads. Thread-safe. */
public final class Leaderships {

    private static final Logger log = LoggerFactory.getLogger(Leaderships.class);
    private static final Duration LIMIT = Duration.ofMillis(500);

    /** The name that nats-server gives its meta group. */
    private static final String META = "_meta_";

    private final ConnectionSource system;
    private final List<Account> accounts;
    private final Function<String, Set<String>> damagedNodes;

    /** An account with streams, and this node's connection to it. */
    public record Account(String name, ConnectionSource connection) {}

    /**
     * @param accounts in the order in which their groups are given up
     * @param damagedNodes returns the nodes whose replica of a group is known to be damaged
     */
    public Leaderships(ConnectionSource system, List<Account> accounts, Function<String, Set<String>> damagedNodes) {
        this.system = system;
        this.accounts = List.copyOf(accounts);
        this.damagedNodes = damagedNodes;
    }

    /**
     * Hands each group to a replica that keeps up and is whole, if it has one. Returns for how many that succeeded.
     *
     * @param isJammed whether it is of no use to ask the other servers
     */
    int giveUp(boolean isJammed) throws InterruptedException {
        return giveUp(isJammed, server -> true);
    }

    /** Hands each group to a replica on one of these servers that keeps up and is whole. Returns for how many that succeeded. */
    public int giveUpTo(Set<String> servers) throws InterruptedException {
        return giveUp(false, servers::contains);
    }

    private int giveUp(boolean isJammed, Predicate<String> mayLead) throws InterruptedException {
        int count = 0;
        Optional<String> metaSuccessor = Optional.empty();
        try {
            for (Account account : accounts) {
                SystemAccountMonitor servers = new SystemAccountMonitor(system, account.name());
                Optional<String> own =
                        servers.ownReport().filter(Leaderships::leadsAny).map(ServerReport::name);
                if (own.isEmpty()) {
                    continue;
                }
                ReplicaSurvey survey = isJammed
                        ? ReplicaSurvey.take(() -> servers.ownReport().stream().toList())
                        : survey(servers, own.get());
                for (Map.Entry<String, ReplicaGroup> stream : survey.streams().entrySet()) {
                    count += stepDown(
                            account.connection(),
                            ApiSubjects.STEP_DOWN + stream.getKey(),
                            successor(own.get(), stream.getKey(), stream.getValue(), mayLead));
                }
                metaSuccessor = survey.meta().flatMap(group -> successor(own.get(), META, group, mayLead));
            }
            // The meta group goes last, since a server refuses the requests above while that group has no leader.
            count += isJammed && count > 0 ? 0 : stepDown(system, ApiSubjects.META_STEP_DOWN, metaSuccessor);
        } catch (StoreException | IllegalStateException | IOException e) {
            log.debug("the server cannot be asked to step down", e);
        }
        return count;
    }

    private static boolean leadsAny(ServerReport report) {
        return report.leadsMeta()
                || report.streams().values().stream()
                        .anyMatch(stream -> stream.leader().equals(report.name()));
    }

    /** Asks the followers themselves, since a leader also calls one current that still fetches a snapshot. */
    private static ReplicaSurvey survey(SystemAccountMonitor servers, String own) throws InterruptedException {
        Set<String> names = new HashSet<>(servers.connectedPeers().orElse(Set.of()));
        names.add(own);
        return ReplicaSurvey.take(() -> servers.reportsOf(names, SystemAccountMonitor.CONGESTED_LIMIT));
    }

    /** Returns who takes over a group, if the own server leads it. The groups are spread over the fit replicas. */
    Optional<String> successor(String own, String name, ReplicaGroup group, Predicate<String> mayLead) {
        List<String> fit = group.replicas().stream()
                .filter(replica -> !replica.leader() && keepsUp(replica, group))
                .map(ClusterState.ReplicaState::server)
                .filter(mayLead)
                .filter(server -> !damagedNodes.apply(name).contains(server))
                .toList();
        return group.leader()
                .filter(leader -> leader.equals(own) && !fit.isEmpty())
                .map(leader -> fit.get(Math.floorMod(name.hashCode(), fit.size())));
    }

    /** Believes the leader only if its link is so jammed that no follower has answered for itself. */
    private static boolean keepsUp(ClusterState.ReplicaState replica, ReplicaGroup group) {
        if (group.replicas().stream().anyMatch(other -> !other.leader() && !other.isMissing())) {
            return replica.keepsUp();
        }
        return group.fullest().followers().stream()
                .anyMatch(follower -> follower.name().equals(replica.server()) && follower.current());
    }

    private static int stepDown(ConnectionSource source, String subject, Optional<String> successor)
            throws InterruptedException, IOException {
        if (successor.isEmpty()) {
            return 0;
        }
        byte[] body = JsonWriter.object(json -> json.object("placement", to -> to.field("preferred", successor.get())));
        Message answer = source.connection().request(subject, body, LIMIT);
        return answer != null && ServerJson.parse(answer.getData()).flag("success") ? 1 : 0;
    }
}
