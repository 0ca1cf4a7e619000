package io.unibus.embeddednats;

import io.unibus.embeddednats.NatsServerException.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A supervised nats-server process. It is started once, restarted when it fails or on request, and stopped once; the
 * package documentation lists the guarantees. Thread-safe. Whoever starts it closes it.
 */
public final class NatsServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NatsServer.class);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);
    private static final Duration STOP_GRACE = Duration.ofSeconds(3);

    private final Builder settings;
    private final ServerLifecycle lifecycle;
    private final TlsFiles tlsFiles;
    private final ConfigFile configFile;
    private @Nullable Thread supervisor;

    private NatsServer(Builder settings) {
        this.settings = settings;
        this.lifecycle = new ServerLifecycle(settings.listener, settings.timing.nanoTime());
        this.tlsFiles = new TlsFiles(settings.config);
        this.configFile = new ConfigFile(settings.config);
    }

    /**
     * Returns a builder for a server that keeps its files in the run directory, which may hold other files too:
     * {@code nats-server.conf} (mode 0600, it holds secrets), {@code .pid}, {@code .ports}, {@code .lock}, and while a
     * child runs the keys of its certificates (mode 0600). A JetStream store belongs to one run directory, and to one
     * cluster or none; the file {@code nats-server.mode} in the store records which.
     */
    public static Builder builder(InstalledBinary binary, ServerConfig config, Path runDirectory) {
        return new Builder(binary, config, runDirectory);
    }

    /**
     * Returns the name of the cluster in which a store was last used; empty for a new store, or that of a server alone.
     *
     * @throws NatsServerException when the record of that cannot be read
     */
    public static Optional<String> clusterOf(Path store) {
        return StoreMode.clusterOf(store);
    }

    /**
     * Locks the directories, ends servers of earlier runs, starts the child, and returns when it is ready. When it
     * throws, everything has been stopped again.
     *
     * @param timeout the time limit, to which the time is added that a slow disk needs to read the store. On Linux, it
     *     begins anew while the child is still reading
     * @throws NatsServerException with its {@link Reason}. An address in use or a refused configuration is reported at
     *     once, not after the timeout
     * @throws IllegalStateException at a second call, or after {@link #expectStop} or {@link #stop}
     */
    public void start(Duration timeout) {
        launch();
        try {
            awaitLoaded(timeout);
        } catch (NatsServerException e) {
            stop(STOP_LIMIT);
            throw e;
        }
    }

    private void awaitLoaded(Duration timeout) {
        StoreSize store = StoreSize.of(settings.config.storeDirectory());
        LoadProgress loading = new LoadProgress(store);
        for (Duration limit = timeout.plus(store.readingTime()); ; limit = timeout) {
            try {
                awaitReady(limit);
                return;
            } catch (NatsServerException e) {
                if (e.reason() != Reason.TIMED_OUT || pid().stream().noneMatch(loading::hasAdvanced)) {
                    throw e;
                }
            }
        }
    }

    private synchronized void launch() {
        if (supervisor != null || lifecycle.stopExpected()) {
            throw new IllegalStateException("a server is started once; build another");
        }
        Supervisor work = new Supervisor(settings, lifecycle, tlsFiles, configFile);
        work.claimDirectories();
        lifecycle.transitionTo(ServerState.STARTING, "");
        supervisor = ServerThreads.create("nats-server-supervisor", work);
        supervisor.start();
    }

    /**
     * Waits until the server is ready. While a suspension or a requested restart is under way, it is not.
     *
     * @throws NatsServerException {@code TIMED_OUT}; the reason of the failure when the server will never be ready;
     *     {@code INTERRUPTED}, with the thread's interrupt flag set again
     */
    public void awaitReady(Duration timeout) {
        try {
            lifecycle.awaitReady(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsServerException(Reason.INTERRUPTED, "interrupted while nats-server was starting", e);
        }
    }

    public ServerState state() {
        return lifecycle.state();
    }

    /** Returns the pid of the current child; empty when there is none. */
    public OptionalLong pid() {
        return lifecycle.pid();
    }

    /** Returns the server id of the current child, as clients see it, once it is ready. Each child has another id. */
    public Optional<String> serverId() {
        return lifecycle.serverId();
    }

    /**
     * Returns whether the current child is ready and still answers. It is queried every 2 seconds. The result becomes
     * false after two queries in a row without an answer within a second each, about 5 seconds after a child began to
     * hang, and true again after the next answer. {@link #state} stays {@code READY} meanwhile. A child that hangs is
     * not ended: that is left to the caller.
     */
    public boolean isAnswering() {
        return lifecycle.isAnswering();
    }

    /**
     * Returns the address for clients on this host. It stays the same over restarts, unless the server chose its port
     * and another process took that port in between.
     *
     * @throws IllegalStateException before the server was ready for the first time
     */
    public HostPort clientAddress() {
        return lifecycle.clients().orElseThrow(() -> new IllegalStateException("the server was not ready yet"));
    }

    /**
     * Returns the address of {@link ServerConfig.Builder#loopbackWebSocket} once the current child is ready. Each child
     * has another port.
     */
    public Optional<HostPort> webSocketAddress() {
        return lifecycle.webSocket();
    }

    /** Returns the address of the child's HTTP monitoring, which {@link DebugMode} turns on. */
    public Optional<HostPort> monitoringAddress() {
        return lifecycle.monitoring();
    }

    /**
     * Returns how long the current child has been ready; empty when there is no child or it is not ready. The time
     * begins anew with each child: just after a start, the connections of a child say little.
     */
    public Optional<Duration> readyFor() {
        return lifecycle.readyFor();
    }

    /** Returns how often a child has been started again, for any reason. */
    public int restarts() {
        return lifecycle.restarts();
    }

    /**
     * Announces a stop: from now on no child is started, and the end of the current one is no failure. For a caller
     * whose child may get a signal together with it, from a service manager or a terminal, before it calls
     * {@link #stop}. The child keeps running and the state stays the same until the child ends by itself; then the
     * state becomes {@code STOPPING} and {@code STOPPED}, and the directories are released. {@link #stop} must still
     * be called. A start under way continues; a later one is refused. Idempotent; does not block.
     */
    public void expectStop() {
        lifecycle.expectStop();
    }

    /**
     * Kills the child and starts none until {@link #resume}: for a server that must be gone before it does harm. It
     * hands over no leaderships and does not warn its clients. This is no failure, and the directories stay locked.
     * SIGKILL is sent first, in any state; a child that is just being launched is killed as soon as its pid is known.
     * Once there is no child, the state is {@link ServerState#SUSPENDED}, with that reason; if a stop is expected or
     * requested, it becomes {@code STOPPED} instead. Before {@link #start}, it makes the start begin suspended.
     * Idempotent; the first reason is kept.
     *
     * @return whether there is certainly no child. It may be false after the limit, after an interrupt (the thread's
     *     interrupt flag is then set), or when another thread resumes meanwhile; after the limit or an interrupt, the
     *     request stays in force
     */
    public boolean suspend(String reason, Duration limit) {
        lifecycle.suspend(reason);
        try {
            return lifecycle.awaitNoChild(limit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Ends a suspension: the child is started at once, and earlier failures no longer count. Does not wait for the
     * child; {@link #awaitReady} does. Has no effect without a suspension.
     */
    public void resume() {
        lifecycle.resume();
    }

    /**
     * Ends the child as {@link #stop} does and starts it again at once: for a child that needs a restart without
     * having failed, as after a full disk. Earlier failures no longer count, and a delay after a failure is cut short.
     * Does not wait; {@link #awaitReady} returns when the next child is ready. Has no effect while a stop is expected
     * or the server is suspended. Several calls before the next start cause one restart.
     */
    public void restart(String reason) {
        lifecycle.requestRestart(reason);
    }

    /**
     * Replaces the certificate that clients are shown, for the current child and later ones. The current child uses
     * the new files after a reload of its configuration, which is left to the caller, because a reload makes the
     * server authorize every connection again.
     *
     * @throws IllegalStateException when the server was configured without {@link ServerConfig.Builder#clientTls}
     * @throws NatsServerException when the files cannot be written; later children get the new certificate all the
     *     same
     */
    public void replaceClientTls(ClientTls next) {
        if (settings.config.clientTls.isEmpty()) {
            throw new IllegalStateException("clients of this server connect without TLS");
        }
        tlsFiles.replaceClientTls(next, new RunDirectory(settings.runDirectory));
    }

    /**
     * Replaces the addresses that the current child dials, from the next reload of its configuration on. That reload is left to
     * the caller, as for {@link #replaceClientTls}, and closes the routes to addresses that are left out. Other servers can still
     * connect. A later child dials all addresses of {@link ClusterConfig#routes} again.
     *
     * @throws IllegalStateException when the server has no cluster, or is not ready
     * @throws NatsServerException when the file cannot be written
     */
    public void replaceRoutes(List<HostPort> routes) {
        if (settings.config.cluster().isEmpty()) {
            throw new IllegalStateException("this server belongs to no cluster");
        }
        configFile.replaceRoutes(routes, () -> state() == ServerState.READY);
    }

    /** Stops the server as {@link #stop(Duration)} does, within 10 seconds. */
    public void stop() {
        stop(STOP_LIMIT);
    }

    /**
     * Ends the child for good: in a cluster it first hands over its leaderships (lame duck mode), then it gets
     * SIGTERM, then SIGKILL, each with a share of the limit. Returns when everything has ended, or soon after the
     * limit. Idempotent; a failed server stays failed. An interrupt does not cut it short.
     */
    public void stop(Duration limit) {
        lifecycle.requestStop(limit);
        Thread running;
        synchronized (this) {
            running = supervisor;
        }
        if (running != null && !joined(running, limit.plus(STOP_GRACE))) {
            log.error("the supervisor of nats-server has not ended within {} ms", limit.toMillis());
        }
    }

    @Override
    public void close() {
        stop(STOP_LIMIT);
    }

    private static boolean joined(Thread thread, Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        boolean interrupted = false;
        while (thread.isAlive() && deadline - System.nanoTime() > 0) {
            try {
                thread.join(Math.max(1, (deadline - System.nanoTime()) / 1_000_000));
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }

    /** Collects the settings of a server. {@link #build} does no I/O. */
    public static final class Builder {
        final InstalledBinary binary;
        final ServerConfig config;
        final Path runDirectory;
        RestartPolicy restartPolicy = RestartPolicy.standard();
        ProbeLogin probeLogin = ProbeLogin.none();
        Optional<SSLContext> probeTls = Optional.empty();
        StateListener listener = (state, reason) -> {};
        LogListener logListener = line -> {};
        StoreListener storeListener = new StoreListener() {};
        LauncherPrograms launchers = LauncherPrograms.found();
        TimeSource timing = TimeSource.system();

        private Builder(InstalledBinary binary, ServerConfig config, Path runDirectory) {
            this.binary = binary;
            this.config = config;
            this.runDirectory = runDirectory;
        }

        public Builder restartPolicy(RestartPolicy policy) {
            restartPolicy = policy;
            return this;
        }

        /** Sets the login of the readiness check. With JetStream, its account must have JetStream enabled. */
        public Builder probeLogin(ProbeLogin login) {
            probeLogin = login;
            return this;
        }

        /**
         * Sets the TLS context of the readiness check; required when clients connect over TLS. The check itself does
         * not verify host names.
         */
        public Builder probeTls(SSLContext context) {
            probeTls = Optional.of(context);
            return this;
        }

        public Builder listener(StateListener value) {
            listener = value;
            return this;
        }

        /** Sets a listener for the children's log, which also goes to the logger {@code nats-server}. */
        public Builder logListener(LogListener value) {
            logListener = value;
            return this;
        }

        public Builder storeListener(StoreListener value) {
            storeListener = value;
            return this;
        }

        Builder launchers(LauncherPrograms value) {
            launchers = value;
            return this;
        }

        Builder timing(TimeSource value) {
            timing = value;
            return this;
        }

        public NatsServer build() {
            if (config.clientTls.isPresent() && probeTls.isEmpty()) {
                throw new IllegalArgumentException("the readiness check needs to know what to trust: probeTls");
            }
            ConfigQuoting.requirePlain("run directory", runDirectory.toString());
            ConfigQuoting.requirePlain("program's path", binary.executable().toString());
            return new NatsServer(this);
        }
    }
}
