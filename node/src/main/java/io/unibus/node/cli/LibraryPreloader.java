package io.unibus.node.cli;

import java.lang.management.ManagementFactory;
import java.security.SecureRandom;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * Initializes slow libraries that every node needs, on a second processor while the main thread reads the command line.
 * Nothing waits for it: a library that it has not reached is initialized by its first user.
 *
 * <p>It must not touch a class that logs. SLF4J would give the main thread a substitute while it is being initialized.
 */
final class LibraryPreloader {
    private LibraryPreloader() {}

    /** Starts a thread, which ends by itself after a fraction of a second. */
    static void start() {
        Thread thread = new Thread(LibraryPreloader::load, "preloader");
        thread.setDaemon(true);
        thread.start();
    }

    /** Initializes the libraries in the order in which a start needs them. */
    private static void load() {
        new SecureRandom().nextBytes(new byte[1]);
        var unused = ManagementFactory.getOperatingSystemMXBean(); // for the memory limit of nats-server
        Ed25519.precompute();
        var unusedServer = ManagementFactory.getPlatformMBeanServer(); // XNIO always registers there
    }
}
