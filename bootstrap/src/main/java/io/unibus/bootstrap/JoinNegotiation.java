package io.unibus.bootstrap;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Negotiates with the other nodes whether this node's server may join them with its store. For this, a server without a
 * store exchanges {@link JoinClaim}s with the other nodes, and {@link JoinPolicy} decides on them. A node that has not
 * served may have to move to a meeting under another cluster name. Use it for one start, in one thread.
 */
public final class JoinNegotiation {
    public static final String SUBJECT = "unibus.join";

    private static final Logger log = LoggerFactory.getLogger(JoinNegotiation.class);

    private static final long ROUND_MILLIS = 50;
    /**
     * The waiting time before the peers are probed. When all nodes start together they are heard before, which saves the
     * first TLS handshakes of this process.
     */
    private static final long PROBE_AFTER_MILLIS = 1_000;

    private static final long LOG_AFTER_MILLIS = 2_000;
    private static final long LOG_EVERY_MILLIS = 5_000;
    /**
     * The time for which a claim is valid. A node that moves on to its next server is heard again within two seconds.
     */
    private static final long FRESH_MILLIS = 3_000;
    /** The time for which a node that has served, and has gone silent, counts as one that may be starting. */
    private static final long STARTING_MILLIS = 30_000;

    private final String ownName;
    private final String configuredCluster;
    private final PeerAddress listen;
    private final DiskRecord disk;
    private final List<PeerAddress> peers;
    private final boolean newCluster;
    private final PeerProbes probes;
    private final TimeSource timing;
    private volatile long begun;
    private boolean hasBegun;
    /** True once the results of all probes were seen. Until then, a silent route may lead to a cluster. */
    private boolean isProbed;

    private List<ProbeResult> probed = List.of();
    private Optional<String> reasonToAwaitQuorum = Optional.empty();
    /** The time at which another node was last heard for the first time, or heard to have joined. */
    private volatile long changed;

    private final Map<String, Heard> heard = new ConcurrentHashMap<>();
    /** The id of the disk behind each address, as last seen. */
    private final Map<PeerAddress, String> disks = new HashMap<>();

    private record Heard(JoinClaim claim, long at) {}

    /** A server without a store that is connected to the routes of the others. */
    public interface Meeting {
        Connection connection();

        String serverId();

        String clusterName();

        /** Returns the cluster names of the servers that have lately dialed in and were refused, by their addresses. */
        Map<String, String> callers();

        /** Returns whether the node is being stopped. */
        boolean isOver();

        /** Returns the configuration problems that the server has logged, as sentences. */
        List<String> troubles();
    }

    /**
     * The end of a meeting.
     *
     * @param clusterName the cluster name of this node's next server
     * @param admission empty if that server is for another meeting
     */
    public record Result(String clusterName, Optional<ClusterAdmission> admission) {}

    /** A condition on the other nodes that must hold before this one joins. It is checked in each round. */
    public interface Precondition {
        /**
         * Returns why this node cannot join yet; empty if it can.
         *
         * @param running the names of the nodes whose servers are members of the cluster
         * @throws JoinRefusedException when it must not join them
         */
        Optional<String> reasonToWait(Set<String> running);
    }

    /**
     * Creates the negotiation. Call {@link #await} to begin.
     *
     * @param configuredCluster the value of {@code --cluster-name}
     * @param listen the route address of this node's server
     * @param disk the record of the own data directory
     * @param peers the route addresses of all nodes, which may include the own one
     * @param newCluster whether a new cluster may be founded although nodes are missing
     */
    public JoinNegotiation(
            String ownName,
            String configuredCluster,
            PeerAddress listen,
            DiskRecord disk,
            List<PeerAddress> peers,
            boolean newCluster,
            PeerProbes probes) {
        this.ownName = ownName;
        this.configuredCluster = configuredCluster;
        this.listen = listen;
        this.disk = disk;
        this.peers = peers.stream().filter(peer -> !peer.equals(listen)).toList();
        this.newCluster = newCluster;
        this.probes = probes;
        this.timing = TimeSource.system();
    }

    /** Makes this node wait like one with an empty disk, since it must not vote either. */
    public void requireQuorumOfOthers(String reason) {
        reasonToAwaitQuorum = Optional.of(reason);
    }

    /**
     * Waits until this node's server may join with its store, or must meet the others under another name.
     *
     * @param limit the time for all meetings together
     * @throws JoinRefusedException when it can never join in the current situation
     * @throws BootstrapException at the time limit, naming what was waited for; or when interrupted, with the flag set
     */
    public Result await(Meeting meeting, Precondition precondition, Duration limit) {
        changed = timing.nanoTime().getAsLong();
        begun = hasBegun ? begun : changed;
        hasBegun = true;
        heard.values().removeIf(one -> !one.claim().hasServed());
        Connection connection = meeting.connection();
        String inbox = connection.createInbox();
        Dispatcher dispatcher = connection.createDispatcher();
        try {
            dispatcher.subscribe(inbox, this::note);
            dispatcher.subscribe(SUBJECT, question -> {
                note(question);
                connection.publish(
                        question.getReplyTo(), claim(meeting.serverId()).toJson());
            });
            return talk(meeting, precondition, inbox, limit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BootstrapException("interrupted before the node had joined its cluster", e);
        } catch (IllegalStateException closed) {
            throw new BootstrapException("the node was stopped before it had joined its cluster", closed);
        }
    }

    private Result talk(Meeting meeting, Precondition precondition, String inbox, Duration limit)
            throws InterruptedException {
        long logged = LOG_AFTER_MILLIS - LOG_EVERY_MILLIS;
        while (!meeting.isOver()) {
            ask(meeting, inbox);
            timing.sleeper().sleep(ROUND_MILLIS);
            JoinPolicy.Decision decision = subjectTo(precondition, decide(meeting));
            String name = nameToMeetUnder(meeting);
            if (!name.equals(meeting.clusterName()) && waited() < limit.toMillis()) {
                log.info("the other nodes are in the cluster {}: meeting them there", name);
                return new Result(name, Optional.empty());
            }
            if (decision instanceof JoinPolicy.Decision.Join join) {
                return admitted(join, meeting.clusterName());
            }
            if (decision instanceof JoinPolicy.Decision.Refuse refuse) {
                throw new JoinRefusedException(refuse.why(), refuse.diverged());
            }
            String why = ((JoinPolicy.Decision.Wait) decision).why();
            if (waited() >= limit.toMillis()) {
                throw new BootstrapException("the node did not join within " + limit.toSeconds() + " s: " + why, null);
            }
            if (waited() - logged >= LOG_EVERY_MILLIS) {
                logged = waited();
                log.info("the node has not joined its cluster after {} s: {}", waited() / 1_000, why);
            }
        }
        throw new BootstrapException("the node was stopped before it had joined its cluster", null);
    }

    private String nameToMeetUnder(Meeting meeting) {
        return disk.served()
                ? meeting.clusterName()
                : ClusterSearch.nameToMeetUnder(configuredCluster, meeting.clusterName(), probed, meeting.callers());
    }

    private Result admitted(JoinPolicy.Decision.Join join, String meeting) {
        ClusterAdmission admission = join.admission();
        String name = join.founds() ? ClusterNames.founded(meeting, admission.cluster()) : meeting;
        log.info("joining cluster {} after {} ms{}", name, waited(), admission.mayCreate() ? ", which is new" : "");
        return new Result(name, Optional.of(admission));
    }

    private JoinPolicy.Decision subjectTo(Precondition precondition, JoinPolicy.Decision decision) {
        Optional<String> reason = precondition.reasonToWait(fresh().stream()
                .map(Heard::claim)
                .filter(JoinClaim::running)
                .map(JoinClaim::name)
                .collect(Collectors.toSet()));
        return reason.isPresent() && decision instanceof JoinPolicy.Decision.Join
                ? new JoinPolicy.Decision.Wait(reason.get())
                : decision;
    }

    private void ask(Meeting meeting, String inbox) {
        try {
            meeting.connection()
                    .publish(SUBJECT, inbox, claim(meeting.serverId()).toJson());
        } catch (IllegalStateException disconnected) {
            if (meeting.isOver()) {
                throw disconnected;
            }
            changed = timing.nanoTime().getAsLong(); // only connected time shows that nobody else is there
            log.debug("the server for the meeting does not answer; asking again", disconnected);
        }
    }

    /**
     * Decides on the received claims alone if they let this node join. Otherwise it also probes the peers: at once when a node
     * was heard whose own address is not among the routes, since only a probe tells behind which route it is; else after
     * {@value #PROBE_AFTER_MILLIS} ms.
     */
    private JoinPolicy.Decision decide(Meeting meeting) throws InterruptedException {
        JoinPolicy.Decision decision = decide(peers.stream()
                .filter(peer -> !isHeard(peer))
                .map(PeerAddress::toString)
                .toList());
        if (decision instanceof JoinPolicy.Decision.Join
                || (waited() < PROBE_AFTER_MILLIS && !isAnyHeardUnderAnotherAddress())) {
            return decision;
        }
        List<String> silent = new ArrayList<>();
        isProbed = probes.hasProbed(peers);
        probed = probes.latest(peers, ROUND_MILLIS);
        for (ProbeResult result : probed) {
            if (result.serverId().equals(meeting.serverId())) {
                disks.put(result.peer(), disk.disk());
            }
            heard.values().stream()
                    .map(Heard::claim)
                    .filter(claim -> claim.serverId().equals(result.serverId()))
                    .forEach(claim -> disks.put(result.peer(), claim.disk().disk()));
            if (!isHeard(result.peer())) {
                silent.add(result.describe());
            }
        }
        silent.addAll(silent.isEmpty() ? List.of() : meeting.troubles());
        return decide(silent);
    }

    private JoinPolicy.Decision decide(List<String> silent) {
        if (reasonToAwaitQuorum.isPresent()
                && fresh().stream().noneMatch(other -> other.claim().quorum())) {
            return new JoinPolicy.Decision.Wait(reasonToAwaitQuorum.get()
                    + ", so it joins once a majority works without it: start the other nodes");
        }
        boolean ownIsListed = disks.containsValue(disk.disk());
        return new JoinPolicy(
                        ownName,
                        ownIsListed ? peers.size() : peers.size() + 1,
                        newCluster && isProbed,
                        timing.millisSince(changed))
                .decide(disk, fresh().stream().map(Heard::claim).toList(), gone(), silent);
    }

    /**
     * Returns the expired claims of nodes that have served. For a node without data they never lose their meaning, since the
     * data of the others must not be lost even if they have given up.
     */
    private List<JoinClaim> gone() {
        return heard.values().stream()
                .filter(one -> timing.millisSince(one.at()) >= FRESH_MILLIS)
                .filter(one -> !disk.served() || timing.millisSince(one.at()) < STARTING_MILLIS)
                .map(Heard::claim)
                .filter(JoinClaim::hasServed)
                .map(JoinClaim::whenGone)
                .toList();
    }

    private boolean isHeard(PeerAddress peer) {
        Optional<String> known = Optional.ofNullable(disks.get(peer));
        return known.equals(Optional.of(disk.disk()))
                || fresh().stream()
                        .map(Heard::claim)
                        .anyMatch(claim -> claim.listen().equals(peer.toString())
                                || known.equals(Optional.of(claim.disk().disk())));
    }

    /** Returns whether a node was heard whose own address is not among the routes, such as 0.0.0.0. */
    private boolean isAnyHeardUnderAnotherAddress() {
        Set<String> addresses = peers.stream().map(PeerAddress::toString).collect(Collectors.toSet());
        return fresh().stream().anyMatch(one -> !addresses.contains(one.claim().listen()));
    }

    private List<Heard> fresh() {
        return heard.values().stream()
                .filter(one -> timing.millisSince(one.at()) < FRESH_MILLIS)
                .toList();
    }

    /**
     * Stores the latest claim of a node. Claims are stored by name, so a node that restarts with another disk replaces
     * its earlier claim.
     */
    private void note(Message message) {
        JoinClaim.parse(message.getData())
                .filter(claim -> !claim.disk().disk().equals(disk.disk()))
                .ifPresent(claim -> {
                    long now = timing.nanoTime().getAsLong();
                    @Nullable Heard last = heard.put(claim.name(), new Heard(claim, now));
                    if (last == null || last.claim().running() != claim.running()) {
                        changed = now;
                    }
                });
    }

    private JoinClaim claim(String serverId) {
        Set<String> founders = disk.served()
                ? Set.of()
                : JoinPolicy.foundersOf(disk, fresh().stream().map(Heard::claim).toList());
        return new JoinClaim(
                ownName, serverId, listen.toString(), disk, false, false, Optional.empty(), founders, waited());
    }

    private long waited() {
        return timing.millisSince(begun);
    }
}
