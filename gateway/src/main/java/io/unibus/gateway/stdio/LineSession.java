package io.unibus.gateway.stdio;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.JsonRpc;
import io.unibus.gateway.json.LineInput;
import io.unibus.gateway.session.GatewaySession;
import io.unibus.gateway.session.Outlet;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves one program in lines of JSON-RPC. One thread reads, and waits for nothing but the next line; another one writes.
 * Thread-safe. Its creator closes it.
 */
public final class LineSession implements AutoCloseable {
    private static final int MAX_ID_CHARACTERS = 256;
    private static final int ID_SEARCH_BYTES = 256;
    private static final Pattern LEADING_ID = Pattern.compile(
            "\\s*\\{(?:\\s*\"(?:jsonrpc|method)\"\\s*:\\s*\"[^\"]*\"\\s*,)*\\s*\"id\"\\s*:\\s*(0|-?[1-9][0-9]*|\"[\\w .:-]*\")\\s*,");

    /** The time that a program gets to read the last answers. */
    private static final Duration WRITE_LIMIT = Duration.ofSeconds(2);

    private final AtomicBoolean hasSpoken = new AtomicBoolean();
    private final LineInput input;
    private final LineOutlet outlet;
    private final GatewaySession session;
    private final CountDownLatch pipeEnded = new CountDownLatch(1);
    private final CountDownLatch written = new CountDownLatch(1);

    /** Takes the function that opens the session, and whether the program may name the gateway's local files. */
    public LineSession(
            Function<Outlet, GatewaySession> open, InputStream input, OutputStream output, boolean mayNamePaths) {
        this.input = new LineInput(input, Content.LINE_BYTES);
        this.outlet = new LineOutlet(output, mayNamePaths);
        this.session = open.apply(outlet);
    }

    public GatewaySession session() {
        return session;
    }

    /** Returns whether a line has come since the last call. */
    public boolean hasSpoken() {
        return hasSpoken.getAndSet(false);
    }

    /** Serves until the input ends or the output fails, and then ends the streams and waits. */
    public void run() {
        DaemonThreads.start("gateway-reader", this::read);
        DaemonThreads.start("gateway-writer", this::write);
        try {
            pipeEnded.await();
            session.endWaiting(); // nobody is left to finish its jobs
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lets {@link #run} end as at the end of the input, which a forked child of a dead program may hold open. */
    public void programEnded() {
        pipeEnded.countDown();
    }

    /** Writes the lines that wait, and then lets {@link #run} end. */
    public void stopWriting() {
        outlet.finish();
    }

    private void read() {
        try {
            while (JsonRpc.serveNext(input, this::handle, this::refuse)) {
                hasSpoken.set(true);
                outlet.awaitFewLines();
            }
        } catch (IOException | InterruptedException e) {
            // The program is gone, as at the end of the input.
        } finally {
            pipeEnded.countDown();
        }
    }

    private void write() {
        try {
            outlet.write(session::resume);
        } catch (IOException | InterruptedException e) {
            // The program is gone.
        } finally {
            written.countDown();
            pipeEnded.countDown();
        }
    }

    /** Refuses a line that cannot be read, with its id if it begins with one, so that its sender does not wait for ever. */
    private void refuse(LineInput.Line line, int code, String reason) {
        GatewayException error = code == JsonRpc.PARSE_ERROR
                ? new GatewayException("parse-error", reason)
                : new GatewayException("line-too-long", reason + ": send large content as parts of a call");
        Matcher id = LEADING_ID.matcher(
                new String(line.bytes(), 0, Math.min(line.bytes().length, ID_SEARCH_BYTES), ISO_8859_1));
        outlet.error(id.lookingAt() ? Json.parse(id.group(1)) : Json.NULL, error);
    }

    private void handle(Json value, int bytes) {
        JsonMap message = value instanceof JsonMap object ? object : Json.object();
        Optional<Json> id = message.get("id").filter(LineSession::isValidId);
        Json params =
                message.get("params").filter(given -> !given.equals(Json.NULL)).orElse(Json.object());
        Optional<String> method = JsonRpc.methodOf(message, given -> given.equals(Json.NULL) || isValidId(given));
        if (method.isEmpty() || !(params instanceof JsonMap named)) {
            String rule = "a request is one object with \"jsonrpc\":\"2.0\", a method, and its params in an object; "
                    + "an id is an integer, or a string of at most " + MAX_ID_CHARACTERS
                    + " characters that does not begin with @";
            outlet.error(id.orElse(Json.NULL), new GatewayException("invalid-request", rule));
        } else if (id.isPresent()) {
            session.request(id.get(), method.get(), named, bytes);
        } else {
            session.notify(method.get(), named, bytes);
        }
    }

    private static boolean isValidId(Json id) {
        return id instanceof Json.Text text
                ? text.value().length() <= MAX_ID_CHARACTERS && !text.value().startsWith("@")
                : id instanceof Json.Decimal number && number.asLong().isPresent();
    }

    /** Closes the session, and writes the last answers. */
    @Override
    public void close() {
        session.close();
        outlet.finish();
        try {
            written.await(WRITE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
