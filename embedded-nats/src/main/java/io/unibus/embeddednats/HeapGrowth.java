package io.unibus.embeddednats;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;

/**
 * The growth of nats-server's heap after which Go collects garbage, in percent of what was live: the variable {@code
 * GOGC}. By default, Go collects when the heap has doubled, and from 4 MiB on. Since the server allocates memory for
 * each long message, one with a small store would do so dozens of times a second under load.
 *
 * <p>A store that was small at the start may grow, so the variable {@code GOMEMLIMIT} makes Go collect earlier once the
 * server takes half of the host's memory. That limit is soft: a server whose live data exceed it only gets slower.
 */
record HeapGrowth(int percent) {
    static final HeapGrowth DEFAULT = new HeapGrowth(100);
    static final HeapGrowth WITH_SMALL_STORE = new HeapGrowth(400);

    /** The maximum size of a small store on disk, which holds some 30,000 memberships. */
    static final long SMALL_STORE = 64L << 20;

    static HeapGrowth forStore(StoreSize store) {
        return store.bytes() > SMALL_STORE ? DEFAULT : WITH_SMALL_STORE;
    }

    /** Adds the variables for the server, except those that the operator has set. */
    void addTo(Map<String, String> environment) {
        environment.putIfAbsent("GOGC", Integer.toString(percent));
        environment.computeIfAbsent("GOMEMLIMIT", unused -> Long.toString(hostBytes() / 2));
    }

    /** Returns the memory of the host, or the limit of this process's control group if that is lower. */
    private static long hostBytes() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
    }
}
