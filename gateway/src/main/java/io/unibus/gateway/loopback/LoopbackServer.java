package io.unibus.gateway.loopback;

import io.undertow.UndertowOptions;
import io.undertow.server.DefaultByteBufferPool;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpOpenListener;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.Headers;
import io.undertow.util.SameThreadExecutor;
import io.unibus.gateway.thread.DaemonThreads;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.xnio.ChannelListeners;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.Xnio;
import org.xnio.XnioWorker;
import org.xnio.channels.AcceptingChannel;

/**
 * Serves HTTP/1.1 on a loopback address. A request reaches the handler only if its {@code Host} names this machine, it
 * comes from no foreign web page, and the {@link Authenticator} admits it. Owns the threads {@code loopback...}: one
 * for I/O, and one for each exchange under way. Whoever starts it closes it.
 */
public final class LoopbackServer implements AutoCloseable {
    private static final System.Logger log = System.getLogger(LoopbackServer.class.getName());
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int MAX_HEADER_BYTES = 32 * 1024;
    /** Limits what the kernel takes for a client that does not read; its default is several MiB. */
    private static final int SEND_BUFFER_BYTES = 128 * 1024;

    private static final int HEAD_MILLIS = 10_000;
    private static final int END_SECONDS = 2;

    /** Answers requests, each on a thread of its own, which is interrupted when the server closes. */
    public interface Handler {
        /**
         * Answers one request. A streamed answer is complete when this returns. Any exception after its start breaks
         * the connection, so that the client cannot take the part for the whole.
         *
         * @throws HttpProblem to answer with it
         */
        void handle(Exchange exchange) throws IOException, InterruptedException;
    }

    /**
     * The bounds of a server.
     *
     * @param bodyBytes the size of a request's body
     * @param exchanges the requests under way; one more gets 503. Four times as many connections are accepted.
     * @param idle the wait for a client that sends no request, stops within its body, or takes nothing of an answer
     */
    public record Limits(long bodyBytes, int exchanges, Duration idle) {
        /** Returns the usual limits, with this size of a body. */
        public static Limits ofBody(long bodyBytes) {
            return new Limits(bodyBytes, 256, Duration.ofSeconds(60));
        }
    }

    private final Limits limits;
    private final Authenticator authenticator;
    private final Handler handler;
    private final XnioWorker io;
    private final ExecutorService threads;
    private final Set<Exchange> open = ConcurrentHashMap.newKeySet();
    private final AcceptingChannel<StreamConnection> listener;
    private final LoopbackAddress address;

    private LoopbackServer(
            LoopbackAddress address, Limits limits, Authenticator authenticator, Handler handler, XnioWorker io)
            throws IOException {
        this.limits = limits;
        this.authenticator = authenticator;
        this.handler = handler;
        this.io = io;
        this.threads = new ThreadPoolExecutor(
                0,
                limits.exchanges(),
                1,
                TimeUnit.MINUTES,
                new SynchronousQueue<>(),
                DaemonThreads.named("loopback-exchange"));
        HttpOpenListener http =
                new HttpOpenListener(new DefaultByteBufferPool(false, BUFFER_BYTES, -1, 0), httpOptions(limits));
        http.setRootHandler(request -> request.dispatch(SameThreadExecutor.INSTANCE, () -> dispatch(request)));
        this.listener = io.createStreamConnectionServer(
                address.socketAddress(),
                ChannelListeners.openListenerAdapter(connection -> accept(connection, http)),
                socketOptions(limits));
        this.address = address.withPort(
                listener.getLocalAddress(InetSocketAddress.class).getPort());
    }

    /**
     * Starts a server, which accepts requests when this returns.
     *
     * @throws IOException when the address cannot be listened on
     */
    public static LoopbackServer start(
            LoopbackAddress address, Limits limits, Authenticator authenticator, Handler handler) throws IOException {
        XnioWorker io = Xnio.getInstance(LoopbackServer.class.getClassLoader())
                .createWorker(OptionMap.builder()
                        .set(Options.WORKER_NAME, "loopback")
                        .set(Options.WORKER_IO_THREADS, 1)
                        .set(Options.THREAD_DAEMON, true)
                        .getMap());
        try {
            LoopbackServer server = new LoopbackServer(address, limits, authenticator, handler, io);
            server.listener.resumeAccepts();
            return server;
        } catch (IOException | RuntimeException e) {
            io.shutdownNow();
            throw e;
        }
    }

    private static OptionMap httpOptions(Limits limits) {
        return OptionMap.builder()
                // Exchange limits the size; this option would close the connection before the client has the answer.
                .set(UndertowOptions.MAX_ENTITY_SIZE, -1L)
                .set(UndertowOptions.MAX_HEADER_SIZE, MAX_HEADER_BYTES)
                .set(UndertowOptions.REQUEST_PARSE_TIMEOUT, HEAD_MILLIS)
                .set(UndertowOptions.NO_REQUEST_TIMEOUT, (int) limits.idle().toMillis())
                .set(UndertowOptions.DECODE_URL, false)
                .set(UndertowOptions.ALWAYS_SET_KEEP_ALIVE, false)
                .getMap();
    }

    private static OptionMap socketOptions(Limits limits) {
        return OptionMap.builder()
                .set(Options.TCP_NODELAY, true)
                .set(Options.REUSE_ADDRESSES, true)
                .set(Options.BACKLOG, 512)
                .set(Options.SEND_BUFFER, SEND_BUFFER_BYTES)
                .set(Options.CONNECTION_HIGH_WATER, 4 * limits.exchanges())
                .set(Options.CONNECTION_LOW_WATER, 4 * limits.exchanges())
                .getMap();
    }

    /** Returns {@code http://HOST:PORT}, with the actual port. */
    public String url() {
        return "http://" + address;
    }

    private static void accept(StreamConnection connection, HttpOpenListener http) {
        HeadErrorConduit.install(
                connection,
                "32 KiB, 200 fields and 1,000 parameters",
                detail -> new HttpProblem(400, "invalid-request", detail).document());
        http.handleEvent(connection);
    }

    /** Leaves a handler's answer alone, since it may relay any bytes. */
    private static void exemptFromHeadErrors(HttpServerExchange request) {
        HeadErrorConduit headErrors =
                (HeadErrorConduit) ((HttpServerConnection) request.getConnection()).getOriginalSinkConduit();
        headErrors.switchOff();
        request.addExchangeCompleteListener((ended, next) -> {
            headErrors.switchOn();
            next.proceed();
        });
    }

    private void dispatch(HttpServerExchange request) {
        exemptFromHeadErrors(request);
        try {
            threads.execute(() -> serve(new Exchange(request, limits)));
        } catch (RejectedExecutionException e) {
            HttpProblem busy = new HttpProblem(
                    503, "busy", "The server is stopping, or has " + limits.exchanges() + " requests under way.");
            request.setStatusCode(busy.status()).setPersistent(false);
            request.getResponseHeaders()
                    .put(Headers.CONTENT_TYPE, HttpProblem.CONTENT_TYPE)
                    .put(Headers.RETRY_AFTER, 1);
            request.getResponseSender().send(ByteBuffer.wrap(busy.document()));
            Exchange.closeUnlessCompleteSoon(request);
        }
    }

    private void serve(Exchange exchange) {
        open.add(exchange);
        try {
            exchange.watchClient();
            SourceCheck.require(exchange.header("Host").orElse(""), exchange.header("Origin"));
            authenticator.check(exchange);
            exchange.checkHead();
            handler.handle(exchange);
            exchange.complete();
        } catch (HttpProblem problem) {
            exchange.fail(problem);
        } catch (IOException e) {
            exchange.abort();
        } catch (InterruptedException e) {
            exchange.abort();
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            log.log(Level.ERROR, "a request failed unexpectedly", e);
            exchange.fail(new HttpProblem(500, "internal", "The request failed unexpectedly: see the log."));
        } finally {
            open.remove(exchange);
        }
    }

    /** Breaks the exchanges under way, and waits a few seconds at most for their handlers. */
    @Override
    public synchronized void close() {
        if (threads.isShutdown()) {
            return; // closing the listener again would wait for a thread that has ended
        }
        IoUtils.safeClose(listener);
        open.forEach(Exchange::abort); // first, or a handler that returns when interrupted would complete its answer
        threads.shutdownNow();
        try {
            threads.awaitTermination(END_SECONDS, TimeUnit.SECONDS);
            io.shutdown();
            io.awaitTermination(END_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            io.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
