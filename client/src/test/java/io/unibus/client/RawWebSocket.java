package io.unibus.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.unibus.protocol.JsonObject;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** A client of a node's {@code /bus} that sends the lines of NATS itself, and reads only when it is told to. */
public final class RawWebSocket implements AutoCloseable {
    private static final Pattern LENGTH = Pattern.compile("(?i)Content-Length: (\\d+)");
    private static final int BINARY = 0x82;
    private static final int CLOSE = 0x88;
    private static final int MASKED = 0x80;

    private final Socket socket;
    private final DataInputStream in;
    private String answer = "";
    private String info = "";
    private long leftInFrame;

    private RawWebSocket(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** Asks a node without TLS for an upgrade, with further header fields. */
    public static RawWebSocket to(URI node, String... fields) throws IOException {
        return over(socketTo(node), node.getAuthority(), fields);
    }

    /** Connects a socket whose small buffer is soon full. */
    public static Socket socketTo(URI node) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 * 1024);
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(node.getHost(), node.getPort()), HangLimit.MILLIS);
        return socket;
    }

    /** Asks for an upgrade, and reads the answer and, if that is 101, the server's {@code INFO}. */
    public static RawWebSocket over(Socket socket, String host, String... fields) throws IOException {
        RawWebSocket client = new RawWebSocket(socket);
        client.waitAtMost(HangLimit.DURATION);
        List<String> lines = new ArrayList<>(List.of(
                "GET /bus HTTP/1.1",
                "Host: " + host,
                "Upgrade: websocket",
                "Connection: Upgrade",
                "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                "Sec-WebSocket-Version: 13"));
        lines.addAll(List.of(fields));
        socket.getOutputStream().write((String.join("\r\n", lines) + "\r\n\r\n").getBytes(ISO_8859_1));
        client.readAnswer();
        return client;
    }

    private void readAnswer() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        Matcher length = LENGTH.matcher(head);
        answer = head + new String(in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0), ISO_8859_1);
        if (status() == 101) {
            info = readLine().substring("INFO ".length());
        }
    }

    public void waitAtMost(Duration limit) throws IOException {
        socket.setSoTimeout((int) limit.toMillis());
    }

    public int status() {
        return Integer.parseInt(answer.substring(9, 12));
    }

    /** Returns the head and the body of the answer to the request. */
    public String answer() {
        return answer;
    }

    /** Returns the JSON of the server's first {@code INFO}. */
    public String info() {
        return info;
    }

    /** Logs in, and returns the answer: {@code PONG}, or an error. */
    public String logIn(Identity identity) throws IOException {
        String nonce = JsonObject.parse(info.getBytes(ISO_8859_1)).requiredString("nonce");
        String signature =
                Base64.getUrlEncoder().withoutPadding().encodeToString(identity.sign(nonce.getBytes(ISO_8859_1)));
        return say("CONNECT {\"verbose\":false,\"nkey\":\""
                + identity.endpoint().nkey() + "\",\"sig\":\"" + signature + "\"}");
    }

    /** Sends a line and a ping, and returns the first line that follows: {@code PONG}, if the line has no answer. */
    public String say(String line) throws IOException {
        send(line + "\r\nPING");
        return next();
    }

    /** Sends a line in one frame, of one byte a character. */
    public void send(String line) throws IOException {
        byte[] payload = (line + "\r\n").getBytes(ISO_8859_1);
        ByteBuffer frame = ByteBuffer.allocate(payload.length + 14).put((byte) BINARY);
        if (payload.length < 126) {
            frame.put((byte) (MASKED | payload.length));
        } else if (payload.length < 65_536) {
            frame.put((byte) (MASKED | 126)).putShort((short) payload.length);
        } else {
            frame.put((byte) (MASKED | 127)).putLong(payload.length);
        }
        frame.putInt(0).put(payload); // a mask that changes nothing
        socket.getOutputStream().write(frame.array(), 0, frame.position());
    }

    /** Returns the next line that is neither a ping nor an {@code INFO}. */
    public String next() throws IOException {
        String line = readLine();
        while (line.equals("PING") || line.startsWith("INFO ")) {
            line = readLine();
        }
        return line;
    }

    /** Returns the next line, and answers it if it is a ping. */
    public String readLine() throws IOException {
        StringBuilder text = new StringBuilder();
        for (int next = readByte(); next != '\n'; next = readByte()) {
            text.append((char) next);
        }
        String line = text.toString().strip();
        if (line.equals("PING")) {
            send("PONG");
        }
        return line;
    }

    private int readByte() throws IOException {
        while (leftInFrame == 0) {
            if (in.readUnsignedByte() == CLOSE) {
                throw new EOFException("the server has closed the WebSocket");
            }
            int length = in.readUnsignedByte();
            leftInFrame = switch (length) {
                case 126 -> in.readUnsignedShort();
                case 127 -> in.readLong();
                default -> length;
            };
        }
        leftInFrame--;
        return in.readUnsignedByte();
    }

    /**
     * Discards what arrives until the connection ends, and fails at the {@link HangLimit}. It answers pings, or the
     * server would end the connection for that reason alone.
     */
    public void awaitEnd() throws IOException {
        try {
            answerPingsUntilClosed();
            in.transferTo(OutputStream.nullOutputStream());
        } catch (SocketException | SSLException reset) {
            // also an end
        }
    }

    private void answerPingsUntilClosed() throws IOException {
        long deadline = System.nanoTime() + HangLimit.DURATION.toNanos();
        try {
            for (long left = HangLimit.MILLIS; left > 0; left = (deadline - System.nanoTime()) / 1_000_000) {
                waitAtMost(Duration.ofMillis(left));
                readLine();
            }
        } catch (EOFException closed) {
            return;
        }
        throw new SocketTimeoutException("the server has not ended the connection");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
