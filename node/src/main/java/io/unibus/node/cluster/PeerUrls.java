package io.unibus.node.cluster;

import io.unibus.embeddednats.HostPort;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.host.HostNames;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Computes the URLs at which peers on other hosts reach a node. A node that listens on all addresses uses the first
 * name in {@code --http-names}. Without one it uses an address of the host, not the host's name, because it accepts
 * requests for its own addresses but not for that name.
 */
final class PeerUrls {
    private static final Set<String> LOOPBACK = Set.of("::1", "0:0:0:0:0:0:0:1");

    private PeerUrls() {}

    /** @param local the URL for a process of this host */
    static String http(NodeConfig config, String local) {
        if (config.httpNames().isEmpty()) {
            return config.http().isWildcard() ? withHost(local, hostAddress()) : local;
        }
        String named = config.httpNames().get(0);
        return config.tls().httpScheme() + "://" + named;
    }

    /**
     * Returns the URLs of the bus: those of {@code --nats-names}, and then the one at which it listens, for peers nearby.
     *
     * @param local the URL for a process of this host
     */
    static List<String> nats(NodeConfig config, String local) {
        return Stream.concat(
                        config.natsNames().stream().map(name -> config.tls().busScheme() + "://" + name),
                        Stream.of(listening(config, local)))
                .distinct()
                .toList();
    }

    private static String listening(NodeConfig config, String local) {
        if (!config.nats().isWildcard()) {
            return local;
        }
        String host = config.httpNames().stream()
                .findFirst()
                .map(named -> named.replaceFirst(":\\d{1,5}$", "").replaceAll("[\\[\\]]", ""))
                .orElseGet(PeerUrls::hostAddress);
        return withHost(local, host);
    }

    private static String withHost(String url, String host) {
        URI local = URI.create(url);
        return local.getScheme() + "://" + new HostPort(host, local.getPort());
    }

    /** Returns an address of the host, preferably IPv4, which most networks have. */
    private static String hostAddress() {
        return HostNames.addresses().stream()
                .filter(address -> !address.startsWith("127.") && !LOOPBACK.contains(address))
                .min(Comparator.comparing((String address) -> address.contains(":")))
                .orElse("127.0.0.1");
    }
}
