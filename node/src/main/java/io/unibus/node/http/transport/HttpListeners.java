package io.unibus.node.http.transport;

import io.undertow.Undertow.ListenerInfo;
import io.undertow.protocols.ssl.UndertowXnioSsl;
import io.undertow.server.DefaultByteBufferPool;
import io.undertow.server.HttpHandler;
import io.undertow.server.protocol.http.HttpOpenListener;
import io.unibus.embeddednats.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.ChannelListener;
import org.xnio.ChannelListeners;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.Xnio;
import org.xnio.XnioWorker;
import org.xnio.channels.AcceptingChannel;

/**
 * Runs Undertow's listeners and their threads, as {@code io.undertow.Undertow} does, which has no hook for a new
 * connection: each becomes one of the {@link ListenerConnections}. Not thread-safe.
 */
public final class HttpListeners implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HttpListeners.class);
    private static final int BUFFER_BYTES = 4 * 1024;
    private static final int END_SECONDS = 5;
    private static final Duration REFUSAL_REPORT_INTERVAL = Duration.ofMinutes(1);

    private final Xnio xnio = Xnio.getInstance(HttpListeners.class.getClassLoader());
    private final DefaultByteBufferPool buffers = new DefaultByteBufferPool(false, BUFFER_BYTES, -1, 4);
    private final OptionMap httpOptions;
    private final OptionMap socketOptions;
    private final XnioWorker worker;
    private final List<AcceptingChannel<?>> channels = new ArrayList<>();
    private final List<ListenerInfo> infos = new ArrayList<>();
    private final AddressQuota connections;
    private final AtomicLong refusalReportedAt = new AtomicLong(System.nanoTime() - REFUSAL_REPORT_INTERVAL.toNanos());

    /**
     * Starts the threads.
     *
     * @param connections limits those of one address
     */
    public HttpListeners(
            int ioThreads, int workerThreads, AddressQuota connections, OptionMap httpOptions, OptionMap socketOptions)
            throws IOException {
        this.connections = connections;
        this.httpOptions = httpOptions;
        this.socketOptions = OptionMap.builder()
                .set(Options.WORKER_IO_THREADS, ioThreads)
                .set(Options.TCP_NODELAY, true)
                .set(Options.REUSE_ADDRESSES, true)
                .set(Options.BALANCING_TOKENS, 1) // spreads connections evenly over the I/O threads
                .set(Options.BALANCING_CONNECTIONS, 2)
                .addAll(socketOptions)
                .getMap();
        this.worker = xnio.createWorker(OptionMap.builder()
                .set(Options.WORKER_IO_THREADS, ioThreads)
                .set(Options.WORKER_TASK_CORE_THREADS, workerThreads)
                .set(Options.WORKER_TASK_MAX_THREADS, workerThreads)
                .getMap());
    }

    /**
     * Starts to accept connections at an address.
     *
     * @param tls empty for plain HTTP
     */
    public void open(HostPort listen, Optional<SSLContext> tls, HttpHandler handler) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getByName(listen.host()), listen.port());
        HttpOpenListener http = new HttpOpenListener(buffers, httpOptions);
        ListenerConnections served = new ListenerConnections();
        http.setRootHandler(new DateHeader(served.upgradable(handler)));
        ChannelListener<StreamConnection> opened = connection -> {
            InetAddress client =
                    connection.getPeerAddress(InetSocketAddress.class).getAddress();
            if (!connections.take(client, 1)) {
                reportRefusal(client);
                IoUtils.safeClose(connection);
                return;
            }
            served.serve(connection, http, () -> connections.release(client, 1));
        };
        if (tls.isPresent()) {
            UndertowXnioSsl ssl =
                    new UndertowXnioSsl(xnio, OptionMap.create(Options.USE_DIRECT_BUFFERS, true), tls.get());
            accept(
                    "https",
                    http,
                    served,
                    ssl,
                    ssl.createSslConnectionServer(
                            worker, address, ChannelListeners.openListenerAdapter(opened), socketOptions));
        } else {
            accept(
                    "http",
                    http,
                    served,
                    null,
                    worker.createStreamConnectionServer(
                            address, ChannelListeners.openListenerAdapter(opened), socketOptions));
        }
    }

    private void reportRefusal(InetAddress client) {
        long now = System.nanoTime();
        long last = refusalReportedAt.get();
        if (now - last >= REFUSAL_REPORT_INTERVAL.toNanos() && refusalReportedAt.compareAndSet(last, now)) {
            log.warn(
                    "a connection from {} was closed, because that address has too many open ones. If it is a proxy of many"
                            + " clients, let it reuse connections, or run it on this host",
                    client.getHostAddress());
        }
    }

    private void accept(
            String protocol,
            HttpOpenListener http,
            ListenerConnections served,
            @Nullable UndertowXnioSsl ssl,
            AcceptingChannel<? extends StreamConnection> channel)
            throws IOException {
        channels.add(channel);
        served.limit(channel);
        infos.add(new ListenerInfo(protocol, channel.getLocalAddress(), http, ssl, channel));
        channel.resumeAccepts();
    }

    /** Returns the listeners, in the order in which they were opened. */
    public List<ListenerInfo> infos() {
        return List.copyOf(infos);
    }

    /** Closes the listeners and all connections, and waits for at most {@value #END_SECONDS} s until the threads have ended. */
    @Override
    public void close() {
        channels.forEach(IoUtils::safeClose);
        worker.shutdown();
        try {
            if (!worker.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
                worker.shutdownNow();
            }
        } catch (InterruptedException e) {
            worker.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
