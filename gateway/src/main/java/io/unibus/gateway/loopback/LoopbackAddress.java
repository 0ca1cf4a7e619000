package io.unibus.gateway.loopback;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An address that only this machine can reach. No name is ever resolved, so no resolver can make it another. */
public final class LoopbackAddress {
    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern AUTHORITY = Pattern.compile("(\\[[^]]*]|[^:]*)(?::(\\d{1,5}))?");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|\\[::1]|127(?:\\." + OCTET + "){3}");
    private static final int MAX_PORT = 65_535;

    private final String host;
    private final int port;

    private LoopbackAddress(String host, int port) {
        this.host = host;
        this.port = port;
    }

    /**
     * Parses {@code HOST:PORT}. Port 0 asks for a free one.
     *
     * @throws IllegalArgumentException when the text has another form, or the host is not a loopback address
     */
    public static LoopbackAddress parse(String text) {
        Matcher parts = AUTHORITY.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches() || parts.group(2) == null || Integer.parseInt(parts.group(2)) > MAX_PORT) {
            throw new IllegalArgumentException("'" + text + "' is not HOST:PORT, such as 127.0.0.1:8421");
        }
        if (!isLoopback(text)) {
            throw new IllegalArgumentException("'" + text + "' is not a loopback address, and messages pass here"
                    + " unencrypted: use 127.0.0.1, [::1] or localhost, and run unibus on each machine that needs it");
        }
        return new LoopbackAddress(parts.group(1), Integer.parseInt(parts.group(2)));
    }

    /** Returns whether {@code HOST} or {@code HOST:PORT} names this machine, whatever a resolver says. */
    public static boolean isLoopback(String authority) {
        Matcher parts = AUTHORITY.matcher(authority.toLowerCase(Locale.ROOT));
        return parts.matches() && LOOPBACK.matcher(parts.group(1)).matches();
    }

    public InetSocketAddress socketAddress() throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByName(host.equals("localhost") ? "127.0.0.1" : host), port);
    }

    public int port() {
        return port;
    }

    public LoopbackAddress withPort(int actual) {
        return new LoopbackAddress(host, actual);
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
