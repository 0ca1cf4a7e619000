package io.unibus.embeddednats;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reads the output of a child on a daemon thread that ends with the child. Logs each line to the logger
 * {@code nats-server}, passes on those that do not concern a single client, and keeps the last {@value #LINES_KEPT}.
 * Thread-safe.
 */
final class ChildOutput {
    private static final Logger log = LoggerFactory.getLogger("nats-server");
    private static final Logger clientLog = LoggerFactory.getLogger(ClientFaults.class);
    private static final int LINES_KEPT = 200;
    /** Logged by the server every two seconds until the other servers are connected. */
    private static final String WAITING = "Waiting for routing";

    /** Logged at each start about the listener for WebSocket, which is on loopback only. */
    static final String PLAIN_WEB_SOCKET = "Websocket not configured with TLS";

    /** Matches the messages about a broken connection to another server that died or was stopped. */
    private static final Pattern ROUTE_BROKE = Pattern.compile(
            "\\S+ - rid:\\d+ - (Error flushing: .*|Route Error 'Stale Connection'|read error: .*|write error: .*"
                    + "|TLS handshake timeout)");

    /** Follows each refusal of a server of another cluster, and adds nothing to it. */
    private static final String NAME_CONFLICT = "cluster name from remote server conflicts";

    private static final Pattern SERVER_ID = Pattern.compile("\\s*ID:\\s+(N[A-Z2-7]{55})");

    private final Deque<LogLine> lastLines = new ArrayDeque<>();
    private final Consumer<LogLine> listener;
    private final Thread thread;
    private final ClientFaults clientFaults = new ClientFaults(System::nanoTime);
    private Optional<String> serverId = Optional.empty();

    private ChildOutput(InputStream stream, Consumer<LogLine> listener) {
        this.listener = listener;
        thread = ServerThreads.create("nats-server-output", () -> drain(stream));
    }

    /**
     * Starts to read the output of a child.
     *
     * @param listener is called with each line; it must not block
     */
    static ChildOutput drain(Process child, Consumer<LogLine> listener) {
        ChildOutput output = new ChildOutput(child.getInputStream(), listener);
        output.thread.start();
        return output;
    }

    /** Returns the server id that the child announced, which is unique to each run; empty until it did. */
    synchronized Optional<String> serverId() {
        return serverId;
    }

    /** Returns the last lines. They are complete once the child has ended and {@link #awaitEnd} has returned. */
    synchronized List<LogLine> lastLines() {
        return List.copyOf(lastLines);
    }

    /** Waits until the output has ended, or until the time is up. */
    void awaitEnd(long millis) throws InterruptedException {
        thread.join(millis);
    }

    private void drain(InputStream stream) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
            StringBuilder line = new StringBuilder();
            for (int next = lines.read(); next >= 0; next = lines.read()) {
                if (next != '\n') { // a carriage return ends no line: it can come from a client
                    line.append((char) next);
                } else {
                    accept(line.toString());
                    line.setLength(0);
                }
            }
            accept(line.toString());
        } catch (IOException closedWithTheChild) {
            log.debug("the output of nats-server ended: {}", closedWithTheChild.getMessage());
        }
    }

    private void accept(String written) {
        if (!written.isBlank()) {
            accept(LogLine.parse(written));
        }
    }

    private void accept(LogLine line) {
        synchronized (this) {
            Matcher matcher = SERVER_ID.matcher(line.message());
            if (serverId.isEmpty() && matcher.matches()) {
                serverId = Optional.of(matcher.group(1));
            }
            if (lastLines.size() == LINES_KEPT) {
                lastLines.removeFirst();
            }
            lastLines.addLast(line);
        }
        if (ClientFaults.isClientFault(line)) {
            clientFaults.accept(line).ifPresent(clientLog::info);
        } else {
            log.atLevel(logLevel(line)).log(line.message());
            listener.accept(line);
        }
    }

    /**
     * Returns the level at which a line is logged. Lines about unreachable or misconfigured peers are lowered: they
     * are no error of this server and repeat several times a second. The {@link LogListener} gets them with their own
     * level.
     */
    private static Level logLevel(LogLine line) {
        if (line.level().toInt() < Level.WARN.toInt()) {
            return line.level();
        }
        if (line.message().startsWith(PLAIN_WEB_SOCKET) || line.message().endsWith(NAME_CONFLICT)) {
            return Level.DEBUG;
        }
        if (ROUTE_BROKE.matcher(line.message()).matches()) {
            return Level.INFO;
        }
        return ServerTrouble.of(line)
                .map(trouble -> switch (trouble.kind()) {
                    case UNREACHABLE, NOT_A_CLUSTER_LISTENER, OTHER_LOGIN, OTHER_AUTHORITY, OTHER_CLUSTER, SAME_NAME ->
                        Level.DEBUG;
                    case NO_QUORUM -> line.message().startsWith(WAITING) ? Level.DEBUG : Level.WARN;
                    default -> line.level();
                })
                .orElse(line.level());
    }
}
