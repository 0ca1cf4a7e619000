package io.unibus.cluster;

import io.unibus.client.Identity;
import io.unibus.protocol.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Talks to the bus over plain sockets, in the text of the NATS protocol. */
public final class NatsSocket {
    private static final Duration LIMIT = TierLimit.ofSeconds(40);

    private NatsSocket() {}

    /** Connects, and sends nothing yet. The socket has a channel. */
    public static Socket connect(String bus) throws IOException {
        Socket socket = SocketChannel.open(Peer.addressOf(bus)).socket();
        socket.setSoTimeout((int) LIMIT.toMillis());
        return socket;
    }

    /** Sends a login, and does not wait for the answer. */
    public static void logIn(Socket socket, Identity identity) throws IOException {
        logIn(socket, nonce -> proof(identity, nonce));
    }

    /** Sends a login of any kind, and does not wait for the answer. */
    public static void logIn(Socket socket, UnaryOperator<String> fieldsOfNonce) throws IOException {
        logIn(socket.getInputStream(), socket.getOutputStream(), fieldsOfNonce);
    }

    /** Sends a login of any kind, and does not wait for the answer. */
    public static void logIn(InputStream in, OutputStream out, UnaryOperator<String> fieldsOfNonce) throws IOException {
        String info = String.valueOf(readLine(in)).substring("INFO ".length());
        String nonce = JsonObject.parse(info.getBytes(StandardCharsets.UTF_8)).requiredString("nonce");
        String fields = fieldsOfNonce.apply(nonce);
        out.write(("CONNECT {\"verbose\":false" + (fields.isEmpty() ? "" : ",") + fields + "}\r\nPING\r\n")
                .getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the fields by which an identity logs in. */
    public static String proof(Identity identity, String nonce) {
        String signature = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(identity.sign(nonce.getBytes(StandardCharsets.US_ASCII)));
        return "\"nkey\":\"" + identity.endpoint().nkey() + "\",\"sig\":\"" + signature + "\"";
    }

    /** Returns what the server says until it answers a PING, or closes the connection. */
    public static String untilPong(Socket socket) throws IOException {
        StringBuilder said = new StringBuilder();
        String line = readLine(socket.getInputStream());
        while (line != null && !line.equals("PONG")) {
            said.append(line).append('\n');
            line = readLine(socket.getInputStream());
        }
        return said.toString();
    }

    /** Returns the next line of the server; null at the end. */
    public static @Nullable String readLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        int next = in.read();
        while (next >= 0 && next != '\n') {
            line.append((char) next);
            next = in.read();
        }
        return next < 0 ? null : line.toString().strip();
    }
}
