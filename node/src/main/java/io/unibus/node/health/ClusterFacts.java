package io.unibus.node.health;

import io.unibus.bootstrap.Quorum;
import io.unibus.bootstrap.health.ClusterState;
import io.unibus.bootstrap.health.ClusterState.BucketState;
import io.unibus.bootstrap.health.Heartbeat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The knowledge of a node about its cluster at one moment.
 *
 * @param tolerance the failure tolerance of buckets and histories
 * @param nodes the nodes with a recent heartbeat, including this one
 * @param conflicts the conflicts between nodes, by a key whose first word is their kind
 * @param troubles the mistakes in the set-up of the cluster, each with what to do
 * @param isolation why this node is isolated, if it is
 */
record ClusterFacts(
        ClusterState state,
        int tolerance,
        List<Heartbeat> nodes,
        Map<String, String> conflicts,
        List<String> troubles,
        Optional<String> isolation) {

    /** Returns whether the reports show that the quorum is lost. They show nothing while the own server is down. */
    boolean showsNoQuorum() {
        return isolation.isPresent()
                || (state.clusterSize() > 1
                        && (state.servers().size() < Quorum.majority(state.clusterSize())
                                || !state.buckets().stream().allMatch(BucketState::quorum)));
    }
}
