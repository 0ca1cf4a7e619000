package io.unibus.node.config;

import io.unibus.embeddednats.DebugMode;
import io.unibus.embeddednats.HostPort;
import io.unibus.streams.file.FileLimits;
import io.unibus.streams.history.HistoryLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/**
 * The validated configuration of a node.
 *
 * @param httpNames the names at which clients may reach this node besides its address: host and port, or host for the
 *     scheme's default port
 * @param busOrigins the sites, besides the node's own, whose pages may connect to the bus
 * @param admin the only address at which this host needs no authentication; empty when that is {@code http}
 * @param metricsToken lets whoever shows it read the metrics
 * @param natsNames the addresses at which others reach the port {@code nats}
 * @param cluster empty for a standalone node
 * @param replicas the number of nodes that keep a copy of each bucket; 1 with {@link StoreKind#SQLITE}
 * @param newCluster whether a node without data may create a new cluster although other nodes are missing
 * @param maxStaleness how old a quorum's confirmation may be when a decision is based on it; with zero each decision
 *     asks for its own
 * @param repairsDisk whether damaged replicas are copied again without a command
 * @param backup empty when the node makes no backups
 * @param jsonLog whether each line of the log is a JSON object
 * @param featureStates the effective state of each flag
 */
public record NodeConfig(
        Path dataDir,
        String name,
        HostPort http,
        List<String> httpNames,
        List<WebOrigin> busOrigins,
        Optional<HostPort> admin,
        Optional<BearerToken> metricsToken,
        HostPort nats,
        List<HostPort> natsNames,
        BusAuth busAuth,
        TlsConfig tls,
        Path clusterKey,
        Optional<ClusterConfig> cluster,
        StoreKind store,
        int replicas,
        boolean newCluster,
        Duration opTimeout,
        Duration bootstrapTimeout,
        Duration maxStaleness,
        HistoryLimits historyLimits,
        FileLimits fileLimits,
        UserLimits userLimits,
        boolean repairsDisk,
        Optional<BackupConfig> backup,
        DebugMode natsDebug,
        Level logLevel,
        boolean jsonLog,
        Map<FeatureFlag, EffectiveState> featureStates) {

    public NodeConfig {
        httpNames = List.copyOf(httpNames);
        busOrigins = List.copyOf(busOrigins);
        natsNames = List.copyOf(natsNames);
        featureStates = Map.copyOf(featureStates);
    }

    /**
     * The configuration of a node in a cluster.
     *
     * @param listen the address on which the other nodes connect
     * @param routes the addresses of the nodes; that of this node may be among them
     */
    public record ClusterConfig(String name, HostPort listen, List<HostPort> routes) {
        public ClusterConfig {
            routes = List.copyOf(routes);
        }

        /**
         * Returns the routes without the own address. At its first start, nats-server waits for as many servers as it
         * has routes.
         */
        public List<HostPort> others() {
            return routes.stream().filter(route -> !route.equals(listen)).toList();
        }
    }

    /**
     * The effective state of a feature flag.
     *
     * @param decidedBy the source of the state, as text for operators: an option and its source, the file of flags, or
     *     {@code default}
     */
    public record EffectiveState(String state, String decidedBy) {}

    /** Returns what others can do because of {@code --bus-auth} or {@code --insecure}; nothing by default. */
    public List<String> risks() {
        return Stream.of(http, nats)
                .flatMap(address -> ExposureRule.risk(address, busAuth, tls.isOn()).stream())
                .distinct()
                .toList();
    }
}
