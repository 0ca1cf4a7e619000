package io.unibus.node.bus;

import io.unibus.embeddednats.AuthCallout;
import io.unibus.embeddednats.ClientTls;
import io.unibus.embeddednats.ClusterConfig;
import io.unibus.embeddednats.MutualTls;
import io.unibus.embeddednats.NatsUser;
import io.unibus.embeddednats.Secret;
import io.unibus.embeddednats.ServerConfig;
import io.unibus.node.bus.access.AllowlistLoginPolicy;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.keys.ClusterAuthority;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.host.HostNames;
import io.unibus.node.tls.NodeTls;
import io.unibus.node.tls.TlsPair;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Makes the configuration of the node's nats-server, and its certificates. */
final class ChildConfig {
    /** Limits the subscriptions of one connection: each takes memory of every server of the cluster. */
    private static final int MAX_SUBSCRIPTIONS = 10_000;

    private static final String ROUTE_USER = "unibus-node";

    private final NodeConfig config;
    private final NodeTls tls;
    private final SecureRandom random;
    private volatile Optional<ClusterAuthority.Leaf> routeCertificate = Optional.empty();
    private volatile Optional<String> joinedCluster = Optional.empty();

    ChildConfig(NodeConfig config, NodeTls tls, SecureRandom random) {
        this.config = config;
        this.tls = tls;
        this.random = random;
    }

    /** Returns the configuration of a server that has routes, but neither JetStream nor peers. */
    ServerConfig forMeeting(ClusterKey key, String clusterName) {
        NodeConfig.ClusterConfig cluster = config.cluster()
                .orElseThrow(() -> new IllegalStateException("a node without a cluster has nobody to meet"));
        ServerConfig.Builder builder =
                ServerConfig.builder(config.name()).cluster(clusterOf(key, cluster, clusterName));
        BusAccounts.withoutStreams(
                        BusKeys.user(key, BusAccounts.SYS),
                        BusKeys.user(key, BusAccounts.CONTROL),
                        BusKeys.user(key, BusAccounts.HISTORY))
                .forEach(builder::account);
        return BusAccounts.linkHistories(builder, config.name())
                .systemAccount(BusAccounts.SYS)
                .build();
    }

    void join(String clusterName) {
        joinedCluster = Optional.of(clusterName);
    }

    /** Returns the configuration of the server that serves peers. */
    ServerConfig forService(ClusterKey key, OwnKeys own) {
        ServerConfig.Builder builder = ServerConfig.builder(config.name());
        config.cluster().ifPresent(cluster -> builder.cluster(clusterOf(key, cluster, joinedCluster.orElseThrow())));
        clientTls().ifPresent(builder::clientTls);
        BusAccounts.of(own.sys(), own.control(), own.history(), own.peers()).forEach(builder::account);
        return BusAccounts.linkHistories(builder, config.name())
                .clients(config.nats())
                .loopbackWebSocket()
                .jetStream(config.dataDir().resolve("jetstream"))
                .maxSubscriptions(MAX_SUBSCRIPTIONS)
                .systemAccount(BusAccounts.SYS)
                .authCallout(new AuthCallout(
                        own.issuer().publicKey(),
                        BusAccounts.CONTROL,
                        own.publicKeysOfUsers(),
                        AllowlistLoginPolicy.HOLD_LIMIT))
                .debugMode(config.natsDebug())
                .build();
    }

    /** Returns the TLS context for routes; empty before the first configuration, and without a cluster. */
    Optional<SSLContext> routeTls() {
        return routeCertificate.map(ClusterAuthority.Leaf::context);
    }

    /** Issues the certificate for clients with {@code --tls auto}. */
    TlsPair issue(ClusterKey key, Collection<String> hosts) {
        ClusterAuthority.Leaf leaf = ClusterAuthority.of(key).issue(config.name(), hosts, random);
        // with the authority, of which a joiner knows only the digest
        return TlsPair.of(leaf.certificatePem() + leaf.authorityPem(), leaf.keyPem());
    }

    /** Returns the present certificate for clients; empty without TLS. */
    Optional<ClientTls> clientTls() {
        return tls.present().map(pair -> new ClientTls(pair.certificatePem(), pair.keyPem()));
    }

    /**
     * Returns all names by which other nodes may reach this node's routes. A superfluous name is harmless; without the
     * right one their connections fail.
     */
    private static List<String> routeHosts(NodeConfig.ClusterConfig cluster) {
        List<String> hosts = new ArrayList<>(HostNames.addresses());
        HostNames.name().ifPresent(hosts::add);
        hosts.add(cluster.listen().host());
        cluster.routes().forEach(route -> hosts.add(route.host()));
        return hosts;
    }

    private ClusterConfig clusterOf(ClusterKey key, NodeConfig.ClusterConfig cluster, String name) {
        // The certificate is issued only once, since the probes of other nodes keep its TLS context.
        ClusterAuthority.Leaf leaf = routeCertificate.orElseGet(
                () -> ClusterAuthority.of(key).issue(config.name(), routeHosts(cluster), random));
        routeCertificate = Optional.of(leaf);
        return new ClusterConfig(
                name,
                cluster.listen(),
                cluster.others(),
                Optional.of(new NatsUser.Password(ROUTE_USER, Secret.of(key.deriveText("route password")))),
                Optional.of(new MutualTls(leaf.certificatePem(), leaf.keyPem(), leaf.authorityPem())));
    }
}
