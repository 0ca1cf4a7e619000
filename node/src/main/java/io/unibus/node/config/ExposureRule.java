package io.unibus.node.config;

import io.unibus.embeddednats.HostPort;
import java.util.Optional;

/** Decides whether a listener may be reachable from other hosts. The option {@code --insecure} turns the rule off. */
final class ExposureRule {
    private ExposureRule() {}

    /** Returns why the node must not listen on {@code address}, and what to do; empty when it may. */
    static Optional<String> objection(HostPort address, BusAuth busAuth, boolean encrypted) {
        if (LoopbackAddresses.contains(address)) {
            return Optional.empty();
        }
        String advice = busAuth == BusAuth.ENFORCE
                ? ": give --tls auto or --tls files, or --insecure if you trust that network"
                : ": give --bus-auth enforce, or --insecure if you trust that network";
        return risk(address, busAuth, encrypted).map(risk -> risk + advice);
    }

    /** Returns what others can do when the node listens on {@code address}; empty when it is safe. */
    static Optional<String> risk(HostPort address, BusAuth busAuth, boolean encrypted) {
        if (busAuth != BusAuth.ENFORCE) {
            String who =
                    LoopbackAddresses.contains(address) ? "every user of this host" : "anybody who reaches " + address;
            return Optional.of("with bus-auth " + busAuth + ", " + who
                    + " can pretend to be any user, also an admin, and can delete rooms with their jobs");
        }
        return encrypted || LoopbackAddresses.contains(address)
                ? Optional.empty()
                : Optional.of("without TLS, anybody on the network path can read and change the traffic on " + address);
    }
}
