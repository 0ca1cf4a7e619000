package io.unibus.node.bus;

import io.unibus.client.Identity;
import io.unibus.node.bus.system.ConnectionId;
import io.unibus.protocol.GrantRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A client that sends the lines of the NATS protocol itself, so that a test sees the server's answer to each of them,
 * in order. Logs in without credentials when it has no identity.
 */
final class RawBusClient implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader in;
    private final OutputStream out;
    private final JsonObject info;

    private RawBusClient(String bus) throws IOException {
        URI address = URI.create(bus);
        socket = new Socket(address.getHost(), address.getPort());
        socket.setSoTimeout(HangLimit.MILLIS);
        in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        out = socket.getOutputStream();
        info = JsonObject.parse(in.readLine().substring("INFO ".length()).getBytes(StandardCharsets.UTF_8));
    }

    /** Connects and sends a login, without waiting for the answer. */
    static RawBusClient begin(String bus, Identity identity) throws IOException {
        return begin(bus, identity, "");
    }

    private static RawBusClient begin(String bus, Identity identity, String moreFields) throws IOException {
        return begin(bus, identity.endpoint().nkey(), identity::sign, moreFields);
    }

    /** Connects and sends a login with any key, without waiting for the answer. */
    static RawBusClient begin(String bus, String nkey, UnaryOperator<byte[]> signer, String moreFields)
            throws IOException {
        RawBusClient client = new RawBusClient(bus);
        byte[] nonce = client.info.requiredString("nonce").getBytes(StandardCharsets.US_ASCII);
        String signature = Base64.getUrlEncoder().withoutPadding().encodeToString(signer.apply(nonce));
        client.send("CONNECT {\"verbose\":false,\"headers\":true," + moreFields + "\"nkey\":\"" + nkey + "\",\"sig\":\""
                + signature + "\"}");
        client.send("PING");
        return client;
    }

    /** Logs in, and returns when the login is accepted. */
    static RawBusClient connect(String bus, Identity identity) throws IOException {
        return begin(bus, identity).admitted();
    }

    /** Logs in for named rooms only, and returns when the login is accepted. */
    static RawBusClient connect(String bus, Identity identity, List<RoomId> rooms) throws IOException {
        return begin(bus, identity, "\"auth_token\":\"" + GrantRequest.loginToken(rooms) + "\",")
                .admitted();
    }

    private RawBusClient admitted() throws IOException {
        List<String> said = untilPong();
        if (!said.isEmpty()) {
            throw new IOException("not let in: " + said);
        }
        return this;
    }

    ConnectionId id() {
        return new ConnectionId(info.requiredString("server_id"), info.requiredLong("client_id"));
    }

    /** Returns the errors with which the server answers a line, of one byte a character; messages are ignored. */
    List<String> say(String line) throws IOException {
        send(line);
        send("PING");
        return untilPong();
    }

    private void send(String line) throws IOException {
        out.write((line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        out.flush();
    }

    /** Returns the lines before the answer to the last PING, without messages and the PINGs of the server. */
    List<String> untilPong() throws IOException {
        List<String> said = new ArrayList<>();
        String line = in.readLine();
        while (line != null && !line.equals("PONG")) {
            if (line.equals("PING")) {
                send("PONG");
            } else if (line.startsWith("-ERR")) {
                said.add(line);
            }
            line = in.readLine();
        }
        if (line == null) {
            said.add("closed");
        }
        return said;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
