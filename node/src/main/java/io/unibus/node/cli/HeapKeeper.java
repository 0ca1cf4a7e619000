package io.unibus.node.cli;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Collects old garbage before the heap has grown to its limit, for which the serial collector of Java 25 would wait. Cached frames live
 * just long enough to become such garbage. Its thread ends with the process.
 */
final class HeapKeeper {
    /** The newest Java whose collector is known to do this by itself. */
    private static final int LAST_FRUGAL_JAVA = 17;

    private static final long INTERVAL = Duration.ofMillis(500).toNanos();
    private static final long SLACK_BYTES = 32 << 20;

    private HeapKeeper() {}

    static void start() {
        if (Runtime.version().feature() > LAST_FRUGAL_JAVA) {
            Thread thread = new Thread(HeapKeeper::keep, "heap-keeper");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private static void keep() {
        Runtime heap = Runtime.getRuntime();
        long granted = heap.totalMemory(); // as by -Xms
        long live = 0;
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(INTERVAL);
            if (heap.totalMemory() - heap.freeMemory() > Math.max(granted, 2 * live + SLACK_BYTES)) {
                if (!hasSerialCollector()) {
                    return;
                }
                System.gc();
                live = heap.totalMemory() - heap.freeMemory();
            }
        }
    }

    /** Loads the classes for management, which is why no start asks this. */
    private static boolean hasSerialCollector() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(collector -> collector.getName().equals("MarkSweepCompact"));
    }
}
