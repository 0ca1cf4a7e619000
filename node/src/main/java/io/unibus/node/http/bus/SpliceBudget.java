package io.unibus.node.http.bus;

import io.unibus.node.http.exchange.Problem;
import io.unibus.node.http.transport.AddressQuota;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the number of splices, in all and for each address, and the memory of what they could not write yet. Thread-safe. */
public final class SpliceBudget {
    static final int LARGE_READ_BYTES = 64 * 1024;
    static final int SMALL_READ_BYTES = 4 * 1024;
    static final long UNWRITTEN_BYTES = 8L * 1024 * 1024;

    private static final int MOST = 4096;
    private static final Problem FULL = Problem.of(
            503,
            "busy",
            "This node has too many connections at /bus; try again, or use another node or the bus's port.");
    private static final Problem ADDRESS_FULL = Problem.of(
            429, "too-many-connections", "Your address has too many connections at /bus; close some of them.");

    private final int most;
    private final AddressQuota addresses;
    private final AtomicLong unwritten = new AtomicLong();
    private int taken;

    public SpliceBudget() {
        this(MOST, MOST / 4);
    }

    SpliceBudget(int most, int mostOfOneAddress) {
        this.most = most;
        this.addresses = new AddressQuota(mostOfOneAddress);
    }

    /** Takes the place of one splice. Returns the reason, and takes nothing, if there is none. */
    synchronized Optional<Problem> take(InetAddress client) {
        if (taken >= most) {
            return Optional.of(FULL);
        }
        if (!addresses.take(client, 1)) {
            return Optional.of(ADDRESS_FULL);
        }
        taken++;
        return Optional.empty();
    }

    synchronized void release(InetAddress client) {
        taken--;
        addresses.release(client, 1);
    }

    /** Counts bytes that are kept because their reader is slow; negative when they are freed. */
    void countUnwritten(int bytes) {
        unwritten.addAndGet(bytes);
    }

    /** Returns how much a splice may read at once, and so may have to keep: little while many readers are slow. */
    int readBytes() {
        return unwritten.get() < UNWRITTEN_BYTES ? LARGE_READ_BYTES : SMALL_READ_BYTES;
    }
}
