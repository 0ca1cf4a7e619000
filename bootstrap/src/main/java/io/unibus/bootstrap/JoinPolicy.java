package io.unibus.bootstrap;

import io.unibus.protocol.digest.Sha256Digest;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a node may let its server join the others. Servers with empty stores must never form a majority: they
 * would elect one of themselves as leader, and the data of the others would be lost. The same holds for old copies of
 * disks. So a disk that has served joins others that have served, if they do not lack what it has. An old disk leaves
 * the first votes to newer ones. An empty disk joins a cluster that has a quorum without it, or founds a new cluster
 * with nodes that are all empty. The disk of a removed node never joins. Pure functions.
 */
final class JoinPolicy {
    private static final int ID_BYTES = 16;
    /** The time in which every node that was started together with this one is heard. */
    private static final long HEARD_MILLIS = 3_000;
    /** The time in which a majority that runs elects its leaders. */
    private static final long ELECTION_MILLIS = 10_000;

    private static final Decision DIVERGED = new Decision.Refuse(
            "the other nodes run with older copies of their disks, and lack data that this node has served. This"
                    + " node has not joined them, and its data is unchanged. To do: if you need that data, export"
                    + " it with `unibus snapshot rescue` and import it into a new cluster; if not, start this node"
                    + " with an empty data directory",
            true);

    private static final Decision REMOVED = new Decision.Refuse(JoinRefusedException.REMOVED, false);

    private final String ownName;
    private final int configured;
    private final boolean newCluster;
    private final long unchangedMillis;

    /**
     * @param configured the number of nodes in the configured routes, including this one
     * @param newCluster whether the operator asked for a new cluster although nodes are missing
     * @param unchangedMillis the time since this node began to ask, or another was first heard to be there or to run
     */
    JoinPolicy(String ownName, int configured, boolean newCluster, long unchangedMillis) {
        this.ownName = ownName;
        this.configured = configured;
        this.newCluster = newCluster;
        this.unchangedMillis = unchangedMillis;
    }

    /** The decision for the current situation. */
    sealed interface Decision {
        /** @param founds whether no server of the cluster runs yet, so that it needs a name */
        record Join(ClusterAdmission admission, boolean founds) implements Decision {
            Join(ClusterAdmission admission) {
                this(admission, false);
            }
        }

        /** @param why the reason for waiting, as a sentence */
        record Wait(String why) implements Decision {}

        /**
         * @param why the reason for the refusal, and what to do
         * @param diverged whether the others serve on without some of the data of this node, so that it never joins
         */
        record Refuse(String why, boolean diverged) implements Decision {}
    }

    /**
     * Decides whether this node may join now.
     *
     * @param own the record of the own data directory
     * @param heard the valid claims of the other nodes, one for each
     * @param gone the expired claims of nodes that have served
     * @param silent descriptions of the configured peers that sent no claim
     */
    Decision decide(DiskRecord own, Collection<JoinClaim> heard, Collection<JoinClaim> gone, List<String> silent) {
        if (own.diverged()) {
            return DIVERGED;
        }
        if (own.served() && !own.names().isEmpty() && !own.names().contains(ownName)) {
            return new Decision.Refuse(
                    "this node is named " + ownName + ", and its data directory belongs to "
                            + own.names().stream().sorted().collect(Collectors.joining(" or "))
                            + ": under another name, nats-server would delete the data. Nothing was changed. To do: start"
                            + " the node with its previous name, --name NAME (or name=NAME in its configuration)",
                    false);
        }
        if (heard.stream().anyMatch(claim -> claim.name().equals(ownName))) {
            return new Decision.Wait("another node is also named " + ownName + ": give each a --name of its own");
        }
        return own.cluster()
                .filter(id -> own.served() || heard.stream().anyMatch(claim -> claim.hasServed() && claim.isOf(id)))
                .map(id -> asMember(own, id, heard, gone, silent))
                .orElseGet(() -> asNewcomer(
                        own, Stream.concat(heard.stream(), gone.stream()).toList(), silent));
    }

    private Decision asMember(
            DiskRecord own,
            String cluster,
            Collection<JoinClaim> heard,
            Collection<JoinClaim> gone,
            List<String> silent) {
        List<JoinClaim> members =
                heard.stream().filter(claim -> claim.isOf(cluster)).toList();
        List<JoinClaim> strangers = heard.stream()
                .filter(claim -> claim.hasServed() && !claim.isOf(cluster))
                .toList();
        if (members.stream().anyMatch(member -> isRemoved(own, member.disk()))) {
            return REMOVED;
        }
        int here = members.size() + 1;
        if (!strangers.isEmpty()) {
            String other = names(strangers) + " served another cluster, not that of this node's data directory";
            return strangers.size() > here
                    ? new Decision.Refuse(
                            other + ". This node has not joined it, and its data is unchanged. To do: start this"
                                    + " node with its previous data directory from that cluster, or with"
                                    + " an empty one",
                            false)
                    : new Decision.Wait(other + ": stop the nodes that do not belong to this cluster");
        }
        int size = Stream.concat(Stream.of(own), members.stream().map(JoinClaim::disk))
                .mapToInt(DiskRecord::nodes)
                .max()
                .orElse(0);
        size = size > 0 ? size : configured; // disks of unibus 0.0 do not record it
        int needed = Quorum.majority(size);
        if (here >= needed) {
            List<JoinClaim> starting =
                    gone.stream().filter(claim -> claim.isOf(cluster)).toList();
            return objection(own, members, starting, needed, silent)
                    .orElseGet(() -> new Decision.Join(new ClusterAdmission(cluster, own.served(), Set.of())));
        }
        List<JoinClaim> empty =
                heard.stream().filter(claim -> !claim.isOf(cluster)).toList();
        String present = here + " of the " + size + " nodes of this cluster " + (here == 1 ? "is" : "are")
                + " running with its data, but " + needed + " are needed";
        if (!empty.isEmpty() && here + silent.size() < needed) {
            return new Decision.Refuse(
                    present + ": " + names(empty) + " empty data directories. This node has not joined them, and"
                            + " its data is unchanged. To do: start them with their previous data"
                            + " directories; if those are lost, `unibus snapshot rescue` exports the data"
                            + " of this node",
                    false);
        }
        return new Decision.Wait(present + missing(silent));
    }

    private boolean isRemoved(DiskRecord own, DiskRecord member) {
        return own.mark().isPresent()
                && member.mark().isPresent()
                && own.mark().get().precedesRemoval(ownName, member.mark().get());
    }

    /** Returns why a node does not join yet, or at all, although a majority of its cluster would be there. */
    private Optional<Decision> objection(
            DiskRecord own, List<JoinClaim> members, List<JoinClaim> starting, int needed, List<String> silent) {
        boolean haveQuorum = members.stream().anyMatch(JoinClaim::quorum);
        long running = members.stream().filter(JoinClaim::running).count();
        boolean isUnconfirmed = members.stream().noneMatch(member -> member.remembers(true));
        boolean isForgotten = isUnconfirmed && members.stream().anyMatch(member -> member.remembers(false));
        if (running >= needed && isUnconfirmed) {
            if (haveQuorum && isForgotten) {
                return Optional.of(DIVERGED);
            }
            if (unchangedMillis < ELECTION_MILLIS) {
                return Optional.of(new Decision.Wait(
                        "the other nodes run, but have not reported yet whether they have all data of this node"));
            }
        }
        boolean mayHaveMajority =
                haveQuorum || (running + silent.size() >= needed && unchangedMillis < ELECTION_MILLIS);
        if (isForgotten && mayHaveMajority) {
            return Optional.of(new Decision.Wait(
                    "a running node lacks data of this one, and may have a majority with nodes that have not answered yet"
                            + missing(silent)));
        }
        boolean someAreOlder = members.stream()
                .anyMatch(member ->
                        own.isOlderThan(member.disk()) || member.disk().isOlderThan(own));
        // A server that has just started cannot tell until it has a leader, so that alone must not delay a restart.
        boolean isInDoubt = isUnconfirmed && running > 0 && (haveQuorum || someAreOlder);
        if (isInDoubt && mayHaveMajority && unchangedMillis < ELECTION_MILLIS) {
            return Optional.of(new Decision.Wait(
                    "a running node cannot tell yet whether it has all data of this one" + missing(silent)));
        }
        if (haveQuorum) {
            return Optional.empty();
        }
        if (running < needed && (running == 0 || someAreOlder) && !silent.isEmpty() && unchangedMillis < HEARD_MILLIS) {
            return Optional.of(
                    new Decision.Wait("a node that has not answered yet may have newer data" + missing(silent)));
        }
        return reasonNotToVote(own, members, starting, needed);
    }

    /**
     * Returns why an old disk has to wait for a quorum. Without one, only as many old disks may vote as the newer ones need for
     * a majority, since more could elect a leader that lacks the latest writes.
     */
    private Optional<Decision> reasonNotToVote(
            DiskRecord own, List<JoinClaim> members, List<JoinClaim> starting, int needed) {
        List<JoinClaim> all = Stream.concat(members.stream(), starting.stream()).toList();
        return all.stream()
                .filter(member -> own.isOlderThan(member.disk()))
                .max(Comparator.comparing(
                        member -> member.disk().mark().orElseThrow().at()))
                .filter(newest -> {
                    List<JoinClaim> old = all.stream()
                            .filter(member -> member.disk().isOlderThan(newest.disk()))
                            .toList();
                    long before = old.stream()
                            .filter(member -> member.running() || member.name().compareTo(ownName) < 0)
                            .count();
                    return before >= Math.max(1, needed - (all.size() - old.size()));
                })
                .map(newest -> new Decision.Wait("this node's data is older than that of " + newest.name()
                        + ": it joins once that node has a quorum"));
    }

    private Decision asNewcomer(DiskRecord own, Collection<JoinClaim> heard, List<String> silent) {
        Optional<JoinClaim> open = heard.stream()
                .filter(claim -> claim.running() && claim.quorum())
                .findFirst();
        Optional<JoinClaim> founding = heard.stream()
                .filter(claim -> claim.running() && claim.founders().contains(own.disk()))
                .findFirst();
        Optional<ClusterAdmission> admission = open.flatMap(
                        claim -> claim.disk().cluster())
                .map(id -> new ClusterAdmission(id, false, Set.of()))
                .or(() -> founding.flatMap(
                        claim -> claim.disk().cluster().map(id -> new ClusterAdmission(id, false, claim.founders()))));
        if (admission.isPresent()) {
            return new Decision.Join(admission.get());
        }
        List<JoinClaim> served = heard.stream().filter(JoinClaim::hasServed).toList();
        if (!served.isEmpty()) {
            String why = names(served) + " served a cluster already";
            return insists()
                    ? new Decision.Refuse(
                            why + ", so no new one is created: start this node without --new-cluster", false)
                    : new Decision.Wait(why + ": this node's data directory is empty, so it joins once a majority works"
                            + " without it. If it replaces a dead node of another name, first remove that with"
                            + " `unibus cluster remove NAME`" + missing(silent));
        }
        List<JoinClaim> running = heard.stream().filter(JoinClaim::running).toList();
        if (!running.isEmpty()) {
            return new Decision.Wait(
                    names(running) + " begun a new cluster, which this node joins once it has a quorum");
        }
        if (silent.isEmpty() || insists()) {
            return found(foundersOf(own, heard), heard);
        }
        return new Decision.Wait("a new cluster is created once all of its nodes have answered" + missing(silent));
    }

    /** Founds a cluster once all propose the same founders, since others would give it another name, and stay apart. */
    private static Decision found(Set<String> founders, Collection<JoinClaim> heard) {
        List<JoinClaim> differing = heard.stream()
                .filter(claim -> !claim.founders().equals(founders))
                .toList();
        return differing.isEmpty()
                ? new Decision.Join(new ClusterAdmission(idOf(founders), false, founders), true)
                : new Decision.Wait("a new cluster is created once all of its nodes hear each other, and "
                        + names(differing) + " not heard the same nodes as this one");
    }

    /** Returns the ids of the disks with which a node would found a cluster. */
    static Set<String> foundersOf(DiskRecord own, Collection<JoinClaim> heard) {
        return Stream.concat(Stream.of(own), heard.stream().map(JoinClaim::disk))
                .map(DiskRecord::disk)
                .collect(Collectors.toSet());
    }

    /** Returns whether a new cluster is founded although nodes are missing: those that are there could have objected. */
    private boolean insists() {
        return newCluster && unchangedMillis >= HEARD_MILLIS;
    }

    private static String names(Collection<JoinClaim> claims) {
        String names = claims.stream().map(JoinClaim::name).sorted().collect(Collectors.joining(", "));
        return names + (claims.size() == 1 ? " has" : " have");
    }

    private static String missing(List<String> silent) {
        return silent.isEmpty() ? "" : "; peers not connected: " + String.join(", ", silent);
    }

    /** Computes the id of a new cluster from the ids of its founders' disks, so that all founders get the same id. */
    private static String idOf(Set<String> founders) {
        byte[] digest =
                Sha256Digest.of(String.join(" ", new TreeSet<>(founders)).getBytes(StandardCharsets.US_ASCII));
        return HexFormat.of().formatHex(digest, 0, ID_BYTES);
    }
}
