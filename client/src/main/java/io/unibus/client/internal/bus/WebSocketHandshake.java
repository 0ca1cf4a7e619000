package io.unibus.client.internal.bus;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.unibus.client.internal.http.AnswerHead;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;

/** The request with which a connection of HTTP becomes a WebSocket (RFC 6455, 4.1). */
final class WebSocketHandshake {
    private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private WebSocketHandshake() {}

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
        AnswerHead head = AnswerHead.read(in);
        String status = String.valueOf(head.status());
        if (!status.equals("101")) {
            throw new IOException("it answers " + status + meaningOf(status));
        }
        if (!head.header("Sec-WebSocket-Accept").equals(Optional.of(acceptOf(key)))) {
            throw new IOException("its answer is not that of a WebSocket");
        }
    }

    /** Returns the host as other requests name it: without the scheme's default port. */
    private static String authority(URI address) {
        int port = address.getPort();
        boolean isDefault = port < 0 || port == (address.getScheme().equals("wss") ? 443 : 80);
        return isDefault ? address.getHost() : address.getHost() + ":" + port;
    }

    private static String meaningOf(String status) {
        return switch (status) {
            case "404" -> ": a proxy must pass on the path /bus";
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
