package io.unibus.mcp.stdio;

import io.unibus.client.CallException;
import io.unibus.client.call.IncomingCall;
import io.unibus.gateway.json.LineStream;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.mcp.Envelope;
import io.unibus.mcp.RefusedMessageException;
import io.unibus.mcp.RootsPolicy;
import io.unibus.mcp.ScreenedMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Copies lines between one call and one process. No large message waits in memory, so many clients fit into a small heap. */
final class ServerSession {
    /** The time that a server has to exit after the end of its input. */
    static final Duration EXIT_TIME = Duration.ofSeconds(10);

    /** Three of the client's heartbeats. While there are free places, the call's own 30 s apply, which outlast a node's loss. */
    private static final Duration SILENCE_WHEN_FULL = ClientSession.HEARTBEAT.multipliedBy(3);
    /** The most time between the exit and the output's end, either way. A process that has escaped may hold the pipe. */
    private static final Duration LAST_OUTPUT = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofMillis(250);
    /** A longer line that begins like an object is checked only by the other end. */
    private static final int CHECKED_BYTES = 64 * 1024;

    private static final int LOGGED_BYTES = 1_000;

    private final IncomingCall call;
    private final Process server;
    private final RootsPolicy roots;
    private final Consumer<String> log;
    private final LineStream fromClient;
    private final LineStream fromServer;
    /** Held while a line is written to the client. */
    private final Object outputLock = new Object();

    ServerSession(IncomingCall call, Process server, RootsPolicy roots, Consumer<String> log) {
        this.call = call;
        this.server = server;
        this.roots = roots;
        this.log = log;
        this.fromClient = new LineStream(call.input());
        this.fromServer = new LineStream(server.getInputStream());
    }

    /**
     * Relays until the server is of no more use, and returns why. Ending the process is left to the caller.
     *
     * @param isFull returns whether a further client would be refused
     * @throws InterruptedException when the call has ended
     */
    String relay(BooleanSupplier isFull) throws InterruptedException {
        call.send("\n");
        Thread input = DaemonThreads.start("mcp-to-server", this::copyToServer);
        Thread output = DaemonThreads.start("mcp-from-server", this::copyFromServer);
        long pollsWithoutInput = 0;
        while (!server.waitFor(POLL.toMillis(), TimeUnit.MILLISECONDS)) {
            if (!output.isAlive() && !server.waitFor(LAST_OUTPUT.toMillis(), TimeUnit.MILLISECONDS)) {
                return "the server has closed its output";
            }
            if (!input.isAlive() && ++pollsWithoutInput > EXIT_TIME.dividedBy(POLL)) {
                return "the server has not exited within " + EXIT_TIME.toSeconds() + " s after the end of its input";
            }
            if (fromClient.isSilentFor(SILENCE_WHEN_FULL) && isFull.getAsBoolean()) {
                return "the client was silent for " + SILENCE_WHEN_FULL.toSeconds() + " s while no place was free";
            }
        }
        do {
            output.join(LAST_OUTPUT.toMillis());
        } while (output.isAlive() && !fromServer.isSilentFor(LAST_OUTPUT));
        return "the server has ended with exit code " + server.exitValue();
    }

    private void copyToServer() {
        try (OutputStream input = server.getOutputStream()) {
            while (fromClient.nextLine()) {
                if (roots == RootsPolicy.PASS) {
                    copyLine(fromClient, input);
                } else {
                    copyScreenedLine(input);
                }
            }
        } catch (IOException | IllegalStateException e) {
            // The server's input is closed now, which relay sees.
            if (!(e.getCause() instanceof CallException) && server.isAlive()) {
                log.accept("cannot pass a message to the server: " + e);
            }
        }
    }

    private void copyScreenedLine(OutputStream input) throws IOException {
        try (ScreenedMessage message = ScreenedMessage.read(fromClient)) {
            if (message.length() > 0) {
                copyLine(message.content(), input);
            }
        } catch (RefusedMessageException e) {
            synchronized (outputLock) {
                copyLine(new ByteArrayInputStream(e.response().toBytes()), call.output());
            }
        }
    }

    private void copyFromServer() {
        InputStream pipe = server.getInputStream();
        try (pipe) {
            while (fromServer.nextLine()) {
                byte[] head = fromServer.readNBytes(CHECKED_BYTES);
                if (beginsMessage(head)) {
                    synchronized (outputLock) {
                        call.output().write(head);
                        copyLine(fromServer, call.output());
                    }
                } else {
                    int length = Math.min(head.length, LOGGED_BYTES);
                    log.accept("no JSON-RPC, not relayed: " + new String(head, 0, length, StandardCharsets.UTF_8));
                }
            }
        } catch (IOException | IllegalStateException e) {
            // The call has ended, or the server has. relay sees both.
        }
    }

    private static boolean beginsMessage(byte[] head) throws IOException {
        return head.length < CHECKED_BYTES
                ? Envelope.readLeniently(new ByteArrayInputStream(head)).isMessage()
                : new String(head, StandardCharsets.ISO_8859_1).stripLeading().startsWith("{");
    }

    private static void copyLine(InputStream line, OutputStream target) throws IOException {
        line.transferTo(target);
        target.write('\n');
        target.flush();
    }
}
