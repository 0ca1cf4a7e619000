package io.unibus.client.internal.http;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides which hosts are reached without a proxy. Never asks a name server, since a network with a proxy may have none. */
final class ProxyExemptions {
    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d+)");
    private static final Pattern RANGE = Pattern.compile("(.*)/(\\d{1,3})");
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1?\\d?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

    private ProxyExemptions() {}

    static boolean isLoopback(String host) {
        return isInDomain(host, "localhost")
                || literal(host)
                        .filter(address -> address.isLoopbackAddress() || address.isAnyLocalAddress())
                        .isPresent();
    }

    /** Returns whether a list in the form of {@code NO_PROXY} includes a host. A malformed entry includes none. */
    static boolean includes(String list, String host, int port) {
        return SEPARATOR.splitAsStream(list).anyMatch(entry -> {
            Matcher withPort = WITH_PORT.matcher(entry);
            return withPort.matches()
                    ? withPort.group(2).equals(String.valueOf(port)) && matches(withPort.group(1), host)
                    : matches(entry, host);
        });
    }

    private static boolean matches(String entry, String host) {
        return entry.equals("*")
                || literal(host)
                        .map(address -> isInRange(address, entry))
                        .orElseGet(() -> isInDomain(host, entry.replaceFirst("^\\*?\\.", "")));
    }

    private static boolean isInDomain(String host, String domain) {
        return ("." + normalized(host)).endsWith("." + normalized(domain));
    }

    private static boolean isInRange(InetAddress address, String entry) {
        Matcher range = RANGE.matcher(entry);
        byte[] bytes = address.getAddress();
        int freeBits = range.matches() ? bytes.length * Byte.SIZE - Integer.parseInt(range.group(2)) : 0;
        return literal(range.matches() ? range.group(1) : entry)
                .map(InetAddress::getAddress)
                .filter(base -> base.length == bytes.length)
                .filter(base ->
                        new BigInteger(1, base).xor(new BigInteger(1, bytes)).bitLength() <= freeBits)
                .isPresent();
    }

    private static String normalized(String host) {
        return host.toLowerCase(Locale.ROOT).replaceAll("^\\[|[].]$", "");
    }

    private static Optional<InetAddress> literal(String host) {
        String text = normalized(host);
        boolean isIpv6 = text.contains(":");
        try {
            return isIpv6 || IPV4.matcher(text).matches()
                    ? Optional.of(InetAddress.getAllByName(isIpv6 ? "[" + text + "]" : text)[0])
                    : Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
