package io.unibus.node.snapshot;

import io.unibus.node.bus.NodeBus;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.tls.NodeTls;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;

/** Starts a nats-server without a node, a cluster or peers, by which commands reach the streams on a disk. */
final class StandaloneBus {
    private StandaloneBus() {}

    /** Returns the directory with the streams of an account in a data directory. */
    static Path streamsIn(Path dataDir, String account) {
        return dataDir.resolve("jetstream/jetstream").resolve(account).resolve("streams");
    }

    /**
     * Starts a bus on a data directory that no node uses. The caller closes it.
     *
     * @param key a file to create, for a cluster key of its own
     */
    static NodeBus start(Path dataDir, Path key) {
        NodeConfig config = NodeConfigLoader.load(OptionValues.resolve(
                Map.of(
                        NodeOption.DATA_DIR, dataDir.toString(),
                        NodeOption.CLUSTER_KEY, key.toString(),
                        NodeOption.NAME, "standalone",
                        NodeOption.NATS, "127.0.0.1:0",
                        NodeOption.BUS_AUTH, "enforce", // without a store, it admits no peer
                        NodeOption.STORE, "kv"),
                Map.of()));
        Clock clock = Clock.systemUTC();
        NodeBus bus = new NodeBus(
                config,
                new NodeTls(config, clock),
                new SecureRandom(),
                clock,
                System::nanoTime,
                (state, reason) -> {},
                new DenialCounter(clock));
        try {
            bus.start();
            return bus;
        } catch (RuntimeException e) {
            bus.close();
            throw e;
        }
    }
}
