package io.unibus.bootstrap.health;

import io.nats.client.Connection;
import io.unibus.bootstrap.BucketAdmin;
import io.unibus.bootstrap.DiskRecord;
import io.unibus.bootstrap.PeerId;
import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.ServerMonitor;
import io.unibus.bootstrap.ServerReport;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.nats.AnswerCode;
import io.unibus.store.nats.ApiAnswer;
import io.unibus.store.nats.ApiSubjects;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes servers that are gone for good from the cluster. The server that leads the others then gives the replicas of the
 * removed one to those that have none, now or as soon as there is such a server. Thread-safe.
 */
public final class ServerRemoval {
    private static final Logger log = LoggerFactory.getLogger(ServerRemoval.class);

    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final int ATTEMPTS = 3;
    /** Together they outlast an election, and several of the heartbeats at which a leader admits a server. */
    private static final int ROUNDS = 8;

    private static final long ROUND_MILLIS = 500;

    private final ConnectionSource system;
    private final ServerMonitor servers;
    private final BucketAdmin buckets;
    private final InstantSource clock;

    /** @param system to this node's own server, as a user of the system account */
    public ServerRemoval(ConnectionSource system, ServerMonitor servers, BucketAdmin buckets, InstantSource clock) {
        this.system = system;
        this.servers = servers;
        this.buckets = buckets;
        this.clock = clock;
    }

    /**
     * Removes a server, records that for the case that it has never stopped, and returns its name.
     *
     * @param name of the server, or its {@link PeerId} in the form in which it is shown
     * @param alive the names of the nodes that were heard of lately
     * @return {@link Rejection.NodeNotFound} or {@link Rejection.NodeAlive} when nothing was changed
     * @throws QuorumUnconfirmedException when the cluster has no quorum; nothing was changed
     * @throws OutcomeUnknownException when no server said whether it happened
     */
    public Outcome<String> remove(String name, Collection<String> alive) {
        Optional<Rejection> objection = objection(name, alive);
        if (objection.isPresent()) {
            return Outcome.refused(objection.get());
        }
        DiskRecord.Mark before = inRounds(() -> buckets.mark(clock.instant()))
                .orElseThrow(() ->
                        new QuorumUnconfirmedException("a bucket accepts no write, so no server can be removed", null));
        Connection connection = system.connection();
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            Optional<ApiAnswer> answer = request(connection, PeerId.of(name));
            if (answer.isPresent() && isRemoved(answer.get(), attempt > 1)) {
                log.info("server {} was removed from the cluster", name);
                record(name, before);
                return Outcome.done(name);
            }
        }
        throw new OutcomeUnknownException("no server said whether " + name + " was removed from the cluster", null);
    }

    private void record(String name, DiskRecord.Mark before) {
        if (inRounds(() -> Optional.of(name).filter(removed -> buckets.recordRemoval(removed, before)))
                .isEmpty()) {
            log.warn("the removal of {} could not be recorded: if its node still runs, stop it for good", name);
        }
    }

    /**
     * Removes the server of this node, which was removed before. The others admit any server that they hear, unless they
     * remember a removal in the last five minutes, and would count it as a missing member after its end.
     */
    public void leave(String ownName) {
        try {
            if (inRounds(() -> request(system.connection(), PeerId.of(ownName))
                            .filter(answer -> answer.json().flag("success")))
                    .isPresent()) {
                log.info("the other servers had admitted this removed one again, and it has left them");
            }
        } catch (StoreException e) {
            log.warn("if `unibus status` shows {} as missing, remove it again: {}", ownName, e.getMessage());
        }
    }

    /** Repeats an attempt until it has a result. Returns empty after the last round, or when interrupted. */
    private static <T> Optional<T> inRounds(Supplier<Optional<T>> attempt) {
        Optional<T> result = attempt.get();
        try {
            for (int round = 1; round < ROUNDS && result.isEmpty(); round++) {
                Thread.sleep(ROUND_MILLIS);
                result = attempt.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return result;
    }

    /** Queries the servers again when too few answer, since a busy one may be late once. */
    private Optional<Rejection> objection(String name, Collection<String> alive) {
        for (int attempt = 1; true; attempt++) {
            try {
                List<ServerReport> reports = servers.reports();
                RouteMap routes = servers.routesOf(
                        reports.stream().map(ServerReport::name).toList());
                return objection(name, reports, alive, routes.running());
            } catch (QuorumUnconfirmedException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /**
     * Returns why a server cannot be removed, if anything stands against it.
     *
     * @param connected the servers to which any of the reporting ones has a route
     */
    static Optional<Rejection> objection(
            String name, List<ServerReport> reports, Collection<String> alive, Set<String> connected) {
        ServerReport leader = reports.stream()
                .filter(report -> report.leadsMeta() && report.metaTolerance() >= 0)
                .findFirst()
                .orElseThrow(() -> new QuorumUnconfirmedException(
                        "the cluster has no quorum, so no server can be removed from it", null));
        String id = PeerId.of(name);
        Optional<ReplicaReport> follower = leader.metaFollowers().stream()
                .filter(other -> PeerId.of(other.name()).equals(id))
                .findFirst();
        boolean isHeard = Stream.of(reports.stream().map(ServerReport::name), alive.stream(), connected.stream())
                .flatMap(names -> names)
                .anyMatch(other -> PeerId.of(other).equals(id));
        if (isHeard || follower.filter(ReplicaReport::isPresent).isPresent()) {
            return Optional.of(new Rejection.NodeAlive(name));
        }
        if (follower.isEmpty()) {
            return Optional.of(new Rejection.NodeNotFound(name));
        }
        if (!ClusterState.of(Instant.EPOCH, reports, 1).buckets().stream().allMatch(ClusterState.BucketState::quorum)) {
            throw new QuorumUnconfirmedException("a bucket has no quorum, so no server can be removed", null);
        }
        return Optional.empty();
    }

    /** @param repeated whether an earlier request may have removed it */
    private static boolean isRemoved(ApiAnswer answer, boolean repeated) {
        if (answer.json().flag("success")) {
            return true;
        }
        if (repeated) { // any other refusal leaves open what became of the earlier request
            return answer.code() == AnswerCode.NOT_A_MEMBER;
        }
        throw new StoreUnavailableException(
                "the servers did not remove it: "
                        + (answer.problem().isEmpty() ? "without a reason" : answer.problem()),
                null);
    }

    private static Optional<ApiAnswer> request(Connection connection, String id) {
        byte[] body = JsonWriter.object(json -> {
            json.field("peer", "");
            json.field("peer_id", id);
        });
        try {
            return ApiAnswer.request(connection, ApiSubjects.REMOVE_SERVER, body, LIMIT)
                    .filter(answer -> answer.code() != AnswerCode.NOT_JSON);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("interrupted while a server was being removed", e);
        } catch (IllegalStateException e) {
            log.debug("no answer to the removal of a server", e);
            return Optional.empty();
        }
    }
}
