package io.unibus.cluster;

import java.util.List;
import java.util.Random;

/**
 * A network of loopback addresses that no other test uses. The ports are fixed and the addresses chosen at random
 * within 127.0.0.0/8, so that no other process takes a port between its choice and its use.
 */
public final class LoopbackNetwork extends DirectNetwork {
    private static final int TRIES = 20;

    private final String network;

    private LoopbackNetwork(String network) {
        this.network = network;
    }

    public static LoopbackNetwork unused() {
        Random random = new Random(); // without a seed, or classes that run at once would choose the same
        for (int i = 0; i < TRIES; i++) {
            String network = "127." + (1 + random.nextInt(250)) + "." + (1 + random.nextInt(250)) + ".";
            if (List.of(HTTP_PORT, NATS_PORT, CLUSTER_PORT).stream().allMatch(port -> isFree(network + 1, port))) {
                return new LoopbackNetwork(network);
            }
        }
        throw new AssertionError("no free loopback addresses: does something listen on all of them?");
    }

    @Override
    public String host(int node) {
        return network + node;
    }
}
