package io.unibus.cluster.node;

import io.unibus.client.Identity;
import io.unibus.cluster.NatsSocket;
import io.unibus.protocol.RoomId;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Sends damaged lines of the NATS protocol, before and after a login, one connection at a time. Used by one thread. */
final class BusFuzzer {
    /** The time without an answer after which the server is assumed to wait for the rest of a message. */
    private static final Duration TIMEOUT = Duration.ofMillis(200);

    private static final Duration LIMIT = Duration.ofSeconds(15);

    private static final List<String> SUBJECTS = List.of(
            "team.news",
            ">",
            "*",
            "a..b",
            ".",
            "a.>.b",
            "$SYS.>",
            "$SYS.REQ.SERVER.PING",
            "$SYS.REQ.USER.AUTH",
            "$JS.API.STREAM.NAMES",
            "_INBOX.a",
            "_INBOX.>",
            "_N.>",
            "_L.>",
            "\u00ff\u00c0\u0080",
            "a\0b",
            "a.".repeat(200) + "a",
            "a".repeat(5_000));

    private static final List<String> NUMBERS = List.of(
            "-1", "0", "1", "4", "5", "+4", "0x4", "", "4 4", "65536", "1048577", "2147483648", "99999999999999999999");

    private static final List<String> HEADERS = List.of(
            "Nats-Msg-Id: 1",
            "Nats-Msg-Id: " + "a".repeat(3_000),
            "Nats-Msg-Id: \u00ff\0",
            "Nats-Sequence: 99",
            "Nats-Rollup: all",
            "Nats-TTL: 1s",
            "Nats-Expected-Last-Sequence: 0",
            "Nats-Expected-Stream: x",
            "Nats-Schedule: @every 1s\r\nNats-Schedule-Target: a",
            "Nats-Batch-Id: a\r\nNats-Batch-Sequence: 1",
            "no colon",
            ": no name",
            " folded",
            "a:b\r\n\r\nc:d",
            "a\u00e9: \u007f");

    private static final List<String> LOGINS = List.of(
            "{}",
            "{",
            "null",
            "[]",
            "{\"verbose\":true,\"pedantic\":true}",
            "{\"verbose\":\"no\"}",
            "{\"protocol\":99,\"headers\":false,\"no_responders\":true,\"echo\":false}",
            "{\"user\":\"peer\"}",
            "{\"user\":\"peer\",\"pass\":\"peer\"}",
            "{\"user\":\"\\u0000\\n2026 ERROR\",\"pass\":\"\\ud800\"}",
            "{\"nkey\":\"U\",\"sig\":\"=\"}",
            "{\"nkey\":\"UDXU4RCSJNZOIQHZNWXHXORDPRTGNJAHAHFRGZNEEJCPQTT2M7NLCNF4\",\"sig\":\"AAAA\"}",
            "{\"jwt\":\"a.b.c\",\"sig\":\"AAAA\"}",
            "{\"auth_token\":\"a\",\"account\":\"SYS\",\"new_account\":true}",
            "{\"name\":\"a\\\" - \\r\\n[ERR] b\",\"lang\":\"\\u202e\",\"version\":\"" + "9".repeat(2_000) + "\"}",
            "{\"a\":".repeat(500) + "1" + "}".repeat(500));

    private static final List<String> STRANGERS = List.of(
            "GET / HTTP/1.1\r\nHost: a\r\n",
            "\u0016\u0003\u0001\u0002\0\u0001\0\u0001\u00fc\u0003\u0003",
            "INFO {}",
            "+OK",
            "-ERR 'a'",
            "MSG a 1 4\r\ntext",
            "RMSG a a 4\r\ntext",
            "LMSG a a 4\r\ntext",
            "RS+ a a",
            "A+ a",
            "AUTH a",
            "ping",
            "PINGPONG",
            "\0",
            "a".repeat(10_000));

    private final String bus;
    private final Identity member;
    private final boolean proves;
    private final List<RoomId> rooms;
    private final Random random;
    private final TextDamage damage;
    private final FuzzTally tally;

    /** @param proves whether the server asks for a proof of who logs in */
    BusFuzzer(String bus, Identity member, boolean proves, List<RoomId> rooms, Random random, FuzzTally tally) {
        this.bus = bus;
        this.member = member;
        this.proves = proves;
        this.rooms = List.copyOf(rooms);
        this.random = random;
        this.damage = new TextDamage(random);
        this.tally = tally;
    }

    /** Sends lines until none are left. */
    void run(AtomicInteger left) {
        while (left.get() > 0) {
            try (Socket socket = connect()) {
                InputStream in = new BufferedInputStream(socket.getInputStream());
                if (random.nextInt(4) == 0) {
                    NatsSocket.readLine(in);
                } else if (!isLoggedIn(in, socket.getOutputStream())) {
                    tally.count("login refused");
                    continue;
                }
                sendLines(socket, in, left);
            } catch (SocketTimeoutException e) {
                tally.addFault("no answer to a login", "CONNECT");
            } catch (IOException reset) {
                tally.count("reset");
            }
        }
    }

    private Socket connect() throws IOException {
        try {
            Socket socket = NatsSocket.connect(bus);
            socket.setSoLinger(true, 0);
            socket.setTcpNoDelay(true);
            return socket;
        } catch (ConnectException e) {
            throw new AssertionError("the bus takes no connections", e);
        }
    }

    private boolean isLoggedIn(InputStream in, OutputStream out) throws IOException {
        NatsSocket.logIn(in, out, nonce -> proves ? NatsSocket.proof(member, nonce) : "\"headers\":true");
        @Nullable String line = NatsSocket.readLine(in);
        while (line != null && !line.equals("PONG")) {
            line = NatsSocket.readLine(in);
        }
        return line != null;
    }

    /** Sends one line after another, until the server closes the connection. */
    private void sendLines(Socket socket, InputStream in, AtomicInteger left) throws IOException {
        while (left.getAndDecrement() > 0) {
            String line = next();
            socket.getOutputStream().write((line + "\r\nPING\r\n").getBytes(StandardCharsets.ISO_8859_1));
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            try {
                if (!awaitPong(in)) {
                    return;
                }
            } catch (SocketTimeoutException waiting) {
                requireEnd(socket, line);
                return;
            }
        }
    }

    /** Returns whether the connection is still open. */
    private boolean awaitPong(InputStream in) throws IOException {
        for (@Nullable String line = NatsSocket.readLine(in); ; line = NatsSocket.readLine(in)) {
            if (line == null || line.equals("PONG")) {
                tally.count(line == null ? "closed" : "PONG");
                return line != null;
            }
            tally.count(line.startsWith("-ERR") ? "-ERR" : "other line");
        }
    }

    /**
     * Ends the output after a line that the server takes to be incomplete, and requires that it then closes the
     * connection.
     */
    private void requireEnd(Socket socket, String line) throws IOException {
        socket.setSoTimeout((int) LIMIT.toMillis());
        socket.shutdownOutput();
        try {
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            tally.count("incomplete");
        } catch (SocketTimeoutException e) {
            tally.addFault("the connection stays open", line);
        }
    }

    private String next() {
        String line = valid();
        return switch (random.nextInt(8)) {
            case 0 -> damage.any(STRANGERS);
            case 1 -> line;
            default -> damage.of(line);
        };
    }

    private String valid() {
        String subject = random.nextInt(3) == 0
                ? damage.any(SUBJECTS)
                : damage.any(List.of("_W.", "_R.", "_L.", "_N.")) + damage.any(rooms);
        String number = damage.any(NUMBERS);
        return switch (random.nextInt(9)) {
            case 0 -> "PUB " + subject + " 4\r\ntext";
            case 1 -> "PUB " + subject + " " + damage.any(SUBJECTS) + " " + number + "\r\ntext";
            case 2, 3 -> withHeaders(subject);
            case 4 -> "SUB " + subject + " " + number;
            case 5 -> "SUB " + subject + " " + damage.any(SUBJECTS) + " " + number;
            case 6 -> "UNSUB " + number + " " + damage.any(NUMBERS);
            case 7 -> "CONNECT " + (random.nextBoolean() ? damage.any(LOGINS) : damage.ofJson(damage.any(LOGINS)));
            default -> damage.any(List.of("PING", "PONG"));
        };
    }

    private String withHeaders(String subject) {
        List<String> fields = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            fields.add(damage.any(HEADERS));
        }
        String headers = "NATS/1.0" + damage.any(List.of("", " 503", " 100 x")) + "\r\n" + String.join("\r\n", fields)
                + "\r\n\r\n";
        String lengths = random.nextInt(8) == 0
                ? damage.any(NUMBERS) + " " + damage.any(NUMBERS)
                : headers.length() + " " + (headers.length() + 4);
        return "HPUB " + subject + " " + lengths + "\r\n" + headers + "text";
    }
}
