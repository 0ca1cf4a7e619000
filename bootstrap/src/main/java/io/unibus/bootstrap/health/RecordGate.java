package io.unibus.bootstrap.health;

import io.unibus.protocol.JsonWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Decides which kinds of records may be written at one moment: those that all nodes of the cluster can read. An absent
 * node counts with the level of its last heartbeat, and one that was never heard with the level that the running nodes
 * remember. The gate cannot protect a node that goes back, or joins with an older release, after such a record was written.
 *
 * @param own the record level of this node
 * @param cluster the level that all nodes are known to read
 * @param behind the names of the nodes that are not known to read the own level, sorted; empty while it is unknown who they are
 * @param waiting the names of the kinds that may not be written yet
 */
public record RecordGate(int own, int cluster, List<String> behind, List<String> waiting) {
    public RecordGate {
        behind = List.copyOf(behind);
        waiting = List.copyOf(waiting);
    }

    /** Returns the gate of a node without a cluster, which waits for nobody. */
    public static RecordGate standalone(List<RecordKind> kinds) {
        int own = RecordKind.levelOf(kinds);
        return new RecordGate(own, own, List.of(), List.of());
    }

    /**
     * Returns the gate of a node in a cluster.
     *
     * @param remembered the level that all nodes read when this node last noted it
     * @param kinds the kinds that this node reads
     * @param alive the other nodes with a recent heartbeat, which may be newer than the state
     * @param lastLevels the level in the last heartbeat of each other node, by its name
     */
    public static RecordGate inCluster(
            String ownName,
            int remembered,
            List<RecordKind> kinds,
            ClusterState state,
            List<Heartbeat> alive,
            Map<String, Integer> lastLevels) {
        Set<String> others = new TreeSet<>(state.servers());
        others.addAll(state.absent());
        // Only the meta leader names absent servers, and a new one may not know all names yet.
        boolean allNamed = state.metaLeader().isPresent() && others.size() >= state.clusterSize();
        alive.forEach(node -> others.add(node.name()));
        others.remove(ownName);

        int own = RecordKind.levelOf(kinds);
        int ofUnheard = lowestRemembered(remembered, alive);
        List<String> behind = others.stream()
                .filter(name -> lastLevels.getOrDefault(name, ofUnheard) < own)
                .toList();
        int cluster = others.stream()
                .mapToInt(name -> lastLevels.getOrDefault(name, ofUnheard))
                .reduce(allNamed ? own : Math.min(own, ofUnheard), Math::min);
        List<String> waiting = kinds.stream()
                .filter(kind -> kind.level() > cluster)
                .map(RecordKind::name)
                .toList();
        return new RecordGate(own, cluster, allNamed ? behind : List.of(), waiting);
    }

    /** Takes the lowest, since a node may have been away while another went back. The first level only means that nothing is known. */
    private static int lowestRemembered(int own, List<Heartbeat> alive) {
        return IntStream.concat(IntStream.of(own), alive.stream().mapToInt(Heartbeat::clusterLevel))
                .filter(level -> level > RecordKind.FIRST_LEVEL)
                .min()
                .orElse(RecordKind.FIRST_LEVEL);
    }

    /** Returns whether all nodes can read a kind of record. */
    public boolean mayWrite(RecordKind kind) {
        return kind.level() <= cluster;
    }

    /** Writes the fields of {@code cluster.record_level} in the status. */
    public void writeFields(JsonWriter json) {
        json.field("own", own);
        json.field("cluster", cluster);
        json.strings("behind", behind);
        json.strings("waiting", waiting);
    }
}
