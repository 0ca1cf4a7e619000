package io.unibus.client.internal.bus;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.unibus.client.internal.http.HttpProxy;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The requests with which a connection of HTTP, to a node or to a proxy, becomes a WebSocket (RFC 6455, 4.1). */
final class WebSocketHandshake {
    private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final int MAX_HEAD_BYTES = 32_768;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})");
    private static final Pattern ACCEPT = Pattern.compile("(?im)^Sec-WebSocket-Accept:[ \t]*(\\S+)");

    private WebSocketHandshake() {}

    /** Asks a proxy for a tunnel to a host and port (RFC 9110, 9.3.6). */
    static void openTunnel(HttpProxy proxy, String target, InputStream in, OutputStream out) throws IOException {
        String login = proxy.authorization()
                .map(secret -> "Proxy-Authorization: " + secret + "\r\n")
                .orElse("");
        out.write(("CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n" + login + "\r\n").getBytes(US_ASCII));
        String status = statusOf(readHead(in));
        if (!status.startsWith("2")) {
            throw new IOException("it refuses a tunnel with " + status);
        }
    }

    private static String statusOf(String head) throws IOException {
        Matcher status = STATUS.matcher(head);
        if (!status.lookingAt()) {
            throw new IOException("its answer is not HTTP");
        }
        return status.group(1);
    }

    /** Sends the request and reads the head of the answer, and no byte more. */
    static void perform(URI address, InputStream in, OutputStream out) throws IOException {
        byte[] nonce = new byte[16];
        new SecureRandom().nextBytes(nonce);
        String key = Base64.getEncoder().encodeToString(nonce);
        out.write(String.join(
                        "\r\n",
                        "GET " + URI.create(address.toASCIIString()).getRawPath() + " HTTP/1.1",
                        "Host: " + authority(address),
                        "Upgrade: websocket",
                        "Connection: Upgrade",
                        "Sec-WebSocket-Key: " + key,
                        "Sec-WebSocket-Version: 13",
                        "\r\n")
                .getBytes(US_ASCII));
        String head = readHead(in);
        String status = statusOf(head);
        if (!status.equals("101")) {
            throw new IOException("it answers " + status + meaningOf(status));
        }
        Matcher accept = ACCEPT.matcher(head);
        if (!accept.find() || !accept.group(1).equals(acceptOf(key))) {
            throw new IOException("its answer is not that of a WebSocket");
        }
    }

    /** Returns the host as Java's HTTP client names it: without the scheme's default port. */
    private static String authority(URI address) {
        int port = address.getPort();
        boolean isDefault = port < 0 || port == (address.getScheme().equals("wss") ? 443 : 80);
        return isDefault ? address.getHost() : address.getHost() + ":" + port;
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.length() < MAX_HEAD_BYTES && head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("it closed the connection without an answer");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static String meaningOf(String status) {
        return switch (status) {
            case "404" -> ": nodes have /bus from 0.2 on";
            case "400", "426" -> ": a proxy must pass on the headers Upgrade and Connection";
            case "429" -> ": it has too many connections from here";
            case "502", "503", "504" -> ": the node is not ready, or has too many connections";
            default -> "";
        };
    }

    private static String acceptOf(String key) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-1").digest((key + ACCEPT_SUFFIX).getBytes(ISO_8859_1));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }
}
