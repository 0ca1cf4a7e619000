package io.unibus.embeddednats;

import java.util.List;
import java.util.Optional;

/**
 * The configuration of a server in a cluster, for programs written against 0.0.
 *
 * @deprecated use {@link ClusterConfig}, which {@link ServerConfig#cluster} returns
 */
@Deprecated(since = "0.2.0")
public record Cluster(String name, HostPort listen, List<HostPort> routes, Optional<User.Password> login) {
    public Cluster {
        routes = new ClusterConfig(name, listen, routes, Optional.empty()).routes(); // validates and copies
    }

    ClusterConfig toClusterConfig() {
        return new ClusterConfig(name, listen, routes, login.map(User.Password::toNatsUser));
    }
}
