package io.unibus.client.internal.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Connects to the first address of a host that accepts (RFC 1123, 2.3). */
final class HostDialer {
    /** An address gets half of the time that is left, but enough for a long line. */
    private static final long LEAST_MILLIS = 1_000;

    private HostDialer() {}

    static List<InetAddress> addressesOf(String host) throws IOException {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            throw new IOException("the host name cannot be resolved");
        }
    }

    /**
     * Returns a connection, or throws the failure of the first address, since the others may be of a kind that this host lacks.
     *
     * @param deadline by {@link System#nanoTime}
     */
    static SocketChannel connect(List<InetAddress> addresses, int port, long deadline) throws IOException {
        IOException failure = null;
        for (int i = 0; i < addresses.size(); i++) {
            long left = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
            long share = i == addresses.size() - 1 ? left : Math.max(left / 2, Math.min(left, LEAST_MILLIS));
            InetSocketAddress address = new InetSocketAddress(addresses.get(i), port);
            SocketChannel channel = SocketChannel.open();
            try {
                channel.socket().connect(address, (int) Math.min(share, Integer.MAX_VALUE));
                return channel;
            } catch (IOException | UnsupportedAddressTypeException e) {
                channel.close();
                failure = failure == null && e instanceof IOException refusal ? refusal : failure;
            }
        }
        throw failure == null ? new IOException("this host has no network for its kind of address") : failure;
    }
}
