package io.unibus.gateway.loopback;

import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpContinue;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.channels.StreamSinkChannel;
import org.xnio.channels.StreamSourceChannel;

/**
 * One request and its answer, with blocking methods that throw {@link IOException} when the client has gone or was idle
 * for too long. For one thread at a time, until the handler returns; {@link #onGone}, {@link #isGone} and {@link #abort}
 * are for any thread.
 */
public final class Exchange {
    /** Ends each wait for the socket, since another thread that closes it does not. */
    private static final long WAIT_MILLIS = 200;
    /** Lets a client that is still sending its body get to read the answer. */
    private static final long LINGER_SECONDS = 5;

    private final HttpServerExchange request;
    private final LoopbackServer.Limits limits;
    private volatile long mostBytes;
    private final ClientWatch watch;
    private final InputStream body = new Body();
    private @Nullable StreamSinkChannel answer;
    private volatile boolean ended;

    Exchange(HttpServerExchange request, LoopbackServer.Limits limits) {
        this.request = request;
        this.limits = limits;
        this.mostBytes = limits.bodyBytes();
        this.watch = new ClientWatch(request);
    }

    public String method() {
        return request.getRequestMethod().toString();
    }

    /** Returns the path as it was sent, not decoded. */
    public String path() {
        return request.getRequestPath();
    }

    /** Returns the query as it was sent, not decoded and without {@code ?}; empty if there is none. */
    public String query() {
        return request.getQueryString();
    }

    /** Returns a header of the request; the values of a repeated one are joined by commas. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(request.getRequestHeaders().get(name)).map(values -> String.join(", ", values));
    }

    /** Returns the headers of the request, by their names in lower case. */
    public Map<String, String> headers() {
        Map<String, String> all = new TreeMap<>();
        for (HeaderValues values : request.getRequestHeaders()) {
            all.put(values.getHeaderName().toString().toLowerCase(Locale.ROOT), String.join(", ", values));
        }
        return all;
    }

    /** Returns the body as it arrives. Reading beyond the limit throws an {@link HttpProblem} with status 413. */
    public InputStream body() {
        return body;
    }

    /** Sets a header of the answer, before that starts. Characters that a header cannot have become {@code ?}. */
    public void setHeader(String name, String value) {
        request.getResponseHeaders().put(new HttpString(name), value.replaceAll("[^\\t -~]", "?"));
    }

    /** Sends a whole answer. */
    public void respond(int status, String contentType, byte[] content) throws IOException {
        setHeader("Content-Type", contentType);
        request.setResponseContentLength(content.length);
        endWith(status, content);
    }

    /** Sends an answer without a body. */
    public void respond(int status) throws IOException {
        request.setResponseContentLength(0);
        endWith(status, new byte[0]);
    }

    /** Sends the status and the headers at once. The body follows by {@link #write}, until the handler returns. */
    public void start(int status) throws IOException {
        if (request.isHttp11()) {
            // After Connection: close, Undertow would send no chunks, and an aborted body would look complete.
            request.getResponseHeaders().put(Headers.TRANSFER_ENCODING, "chunked");
        }
        flush(open(status));
    }

    /** Sends a part of the body at once, and blocks while the client does not take it. */
    public void write(byte[] part) throws IOException {
        StreamSinkChannel sink = Objects.requireNonNull(answer, "the answer has not been started");
        put(sink, part);
        flush(sink);
    }

    /** Returns whether the status has been sent. */
    public boolean isStarted() {
        return answer != null;
    }

    /**
     * Runs an action, which must not block, when the exchange breaks before its end; at once if it has. That the client
     * has closed its connection is noticed within 0.1 s, if the request's body has been read to its end.
     */
    public void onGone(Runnable action) {
        var unused = watch.gone().thenRun(action);
    }

    public boolean isGone() {
        return watch.gone().isDone();
    }

    /** Breaks the connection, so that the client sees that the answer is incomplete. */
    public void abort() {
        if (ended) {
            return;
        }
        watch.stop();
        watch.gone().complete(null);
        try {
            request.getIoThread().execute(() -> IoUtils.safeClose(request.getConnection()));
        } catch (RejectedExecutionException e) {
            IoUtils.safeClose(request.getConnection());
        }
    }

    void watchClient() {
        watch.start();
    }

    /** Refuses what the head of the request shows to be unacceptable, before the client sends the body. */
    void checkHead() {
        if (!request.isHttp11()) {
            throw new HttpProblem(
                    505, "http-version", "Use HTTP/1.1, in which a broken answer differs from a whole one.");
        }
        checkSize(request.getRequestContentLength());
    }

    /** Lowers the limit of this request's body, and refuses one that has announced more. */
    public void limitBody(long bytes) {
        mostBytes = Math.min(mostBytes, bytes);
        checkSize(header("Content-Length").map(Long::parseLong).orElse(0L));
    }

    private void checkSize(long bytes) {
        if (bytes > mostBytes) {
            throw new HttpProblem(
                    413, "too-large", "The body has more than " + mostBytes + " bytes: send it in parts.");
        }
    }

    /** Ends the answer after the handler has returned. */
    void complete() throws IOException {
        if (ended) {
            return;
        }
        checkNotGone();
        StreamSinkChannel sink = Objects.requireNonNull(answer, "the handler gave no answer");
        stopWatching();
        end(sink);
    }

    /** Answers with a problem, or breaks the connection if it is too late for that. */
    void fail(HttpProblem problem) {
        try {
            if (isStarted()) {
                abort();
            } else {
                respond(problem.status(), HttpProblem.CONTENT_TYPE, problem.document());
            }
        } catch (IOException e) {
            abort();
        }
    }

    private StreamSinkChannel open(int status) throws IOException {
        checkNotGone();
        request.setStatusCode(status);
        request.getResponseHeaders().put(Headers.X_CONTENT_TYPE_OPTIONS, "nosniff");
        if (!request.getResponseHeaders().contains(Headers.CACHE_CONTROL)) {
            request.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-store");
        }
        if (!request.isRequestComplete()) {
            request.setPersistent(false);
        }
        answer = Objects.requireNonNull(request.getResponseChannel(), "the answer has been started before");
        return answer;
    }

    private void endWith(int status, byte[] content) throws IOException {
        stopWatching();
        StreamSinkChannel sink = open(status);
        put(sink, content);
        end(sink);
    }

    private void stopWatching() {
        if (!watch.stop()) {
            request.setPersistent(false);
        }
    }

    private void end(StreamSinkChannel sink) throws IOException {
        sink.shutdownWrites();
        flush(sink);
        ended = true;
        request.endExchange();
        closeUnlessCompleteSoon(request);
    }

    /** Bounds the time for which Undertow reads the rest of a body that nobody wants. */
    static void closeUnlessCompleteSoon(HttpServerExchange request) {
        if (!request.isRequestComplete()) {
            Runnable close = () -> IoUtils.safeClose(request.getConnection());
            request.getIoThread().executeAfter(close, LINGER_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void put(StreamSinkChannel sink, byte[] bytes) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        while (rest.hasRemaining()) {
            await(() -> sink.write(rest) > 0, sink::awaitWritable);
        }
    }

    private void flush(StreamSinkChannel sink) throws IOException {
        await(sink::flush, sink::awaitWritable);
    }

    private interface Attempt {
        boolean succeeds() throws IOException;
    }

    private interface Readiness {
        void await(long time, TimeUnit unit) throws IOException;
    }

    private void await(Attempt attempt, Readiness readiness) throws IOException {
        long start = System.nanoTime();
        try {
            checkNotGone();
            while (!attempt.succeeds()) {
                if (System.nanoTime() - start > limits.idle().toNanos()) {
                    throw new InterruptedIOException("the client was idle for too long");
                }
                readiness.await(WAIT_MILLIS, TimeUnit.MILLISECONDS);
                checkNotGone();
            }
        } catch (IOException e) {
            abort();
            throw e;
        }
    }

    private void checkNotGone() throws IOException {
        if (isGone()) {
            throw new IOException("the client has gone");
        }
    }

    private final class Body extends InputStream {
        private @Nullable StreamSourceChannel source;
        private long total;
        private int last;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (last < 0) {
                return -1;
            }
            StreamSourceChannel from = source();
            ByteBuffer into = ByteBuffer.wrap(bytes, offset, length);
            await(() -> (last = from.read(into)) != 0, from::awaitReadable);
            total += Math.max(last, 0);
            checkSize(total);
            return last;
        }

        private StreamSourceChannel source() throws IOException {
            if (source == null) {
                if (HttpContinue.requiresContinueResponse(request)) {
                    HttpContinue.sendContinueResponseBlocking(request);
                }
                source = request.getRequestChannel();
            }
            return source;
        }
    }
}
