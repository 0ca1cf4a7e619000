package io.unibus.embeddednats;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;

/** Sets when Go collects the garbage of nats-server. */
final class HeapGrowth {
    /**
     * The growth of the heap between two collections, in percent of what was live. It must stay well below Go's default of 100.
     * A block that the server has read counts as live for one more collection, and a read leaves about as much garbage as it
     * loads. So from 100 on, each collection lets the heap grow further, for as long as a download lasts.
     */
    private static final int PERCENT = 50;

    private HeapGrowth() {}

    /** Adds the variables for the server, except those that the operator has set. A server that exceeds the limit only gets slower. */
    static void addTo(Map<String, String> environment) {
        environment.putIfAbsent("GOGC", Integer.toString(PERCENT));
        environment.computeIfAbsent("GOMEMLIMIT", unused -> Long.toString(hostBytes() / 2));
    }

    /** Returns the memory of the host, or the limit of this process's control group if that is lower. */
    private static long hostBytes() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
    }
}
