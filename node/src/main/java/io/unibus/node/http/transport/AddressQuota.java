package io.unibus.node.http.transport;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits how much of a shared resource the clients of one address can hold at a time; an IPv6 network of 64 bits counts as
 * one address. This host is not limited, since a proxy on it passes on the requests of many clients. Thread-safe.
 */
public final class AddressQuota {
    private static final int NETWORK_BYTES = 8;

    private final long most;
    private final Map<String, Long> held = new HashMap<>();

    public AddressQuota(long most) {
        this.most = most;
    }

    /** Takes an amount for a client. Returns false, and takes nothing, if the clients of its address would hold too much. */
    public synchronized boolean take(InetAddress client, long amount) {
        if (client.isLoopbackAddress()) {
            return true;
        }
        long after = held.getOrDefault(key(client), 0L) + amount;
        if (after > most) {
            return false;
        }
        held.put(key(client), after);
        return true;
    }

    /** Returns an amount that was taken for a client. */
    public synchronized void release(InetAddress client, long amount) {
        held.computeIfPresent(key(client), (key, before) -> before > amount ? before - amount : null);
    }

    private static String key(InetAddress client) {
        byte[] address = client.getAddress();
        return Arrays.toString(client instanceof Inet6Address ? Arrays.copyOf(address, NETWORK_BYTES) : address);
    }
}
