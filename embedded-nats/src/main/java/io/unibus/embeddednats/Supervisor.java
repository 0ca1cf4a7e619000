package io.unibus.embeddednats;

import io.unibus.embeddednats.NatsServerException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Starts the child, waits until it is ready and until it ends, and starts it again. All of this runs on one thread,
 * which therefore outlives every child: the kernel ends a child when the thread that started it ends.
 */
final class Supervisor implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(Supervisor.class);
    private static final long STEP_MILLIS = 5;
    private static final long PROBE_LIMIT_MILLIS = 1000;
    private static final long OUTPUT_LIMIT_MILLIS = 500;
    private static final int LINES_IN_MESSAGE = 5;
    /** The delay between attempts while the host lacks resources. */
    private static final Duration SHORTAGE_PAUSE = Duration.ofMillis(500);

    private final InstalledBinary binary;
    private final ServerConfig config;
    private final RunDirectory files;
    private final TlsFiles tlsFiles;
    private final ConfigFile configFile;
    private final LauncherPrograms launchers;
    private final TimeSource timing;
    private final ServerLifecycle lifecycle;
    private final ParentDeathGuard guard;
    private final LogDelivery lines;
    private final StoreListener storeListener;
    private final ReadinessProbe probe;
    private final ChildTermination termination;
    private final Duration startLimit;
    private final RestartTracker tracker;
    private final List<DirectoryLock> locks = new ArrayList<>();
    private int clientPort;
    private boolean everReady;
    private boolean inShortage;

    /** Creates the run directory. */
    Supervisor(NatsServer.Builder settings, ServerLifecycle lifecycle, TlsFiles tlsFiles, ConfigFile configFile) {
        this.binary = settings.binary;
        this.config = settings.config;
        this.launchers = settings.launchers;
        this.timing = settings.timing;
        this.lifecycle = lifecycle;
        this.files = new RunDirectory(PrivateFiles.directory(settings.runDirectory));
        this.tlsFiles = tlsFiles;
        this.configFile = configFile;
        this.guard = new ParentDeathGuard(launchers, files.configFile());
        this.storeListener = settings.storeListener;
        this.lines = new LogDelivery(settings.logListener);
        // A clustered JetStream does not answer without a quorum, and the servers must be able to start one by one.
        boolean queryJetStream =
                config.storeDirectory().isPresent() && config.cluster().isEmpty();
        this.probe = new ReadinessProbe(
                settings.probeLogin, settings.probeTls, queryJetStream, PROBE_LIMIT_MILLIS, timing.nanoTime());
        this.termination = new ChildTermination(lifecycle, timing.nanoTime());
        this.startLimit = settings.restartPolicy.startLimit();
        this.tracker = new RestartTracker(settings.restartPolicy, timing.random());
        this.clientPort = config.clients().port();
    }

    /**
     * The failure of a child.
     *
     * @param permanent whether the same start would fail the same way
     * @param output the last lines of the child
     */
    private record Failure(Reason reason, String message, boolean permanent, List<String> output) {
        /** Returns whether the host lacks resources, so that the child is not to blame. */
        boolean isShortage() {
            return HostShortage.isNamedIn(message);
        }
    }

    /** Locks the directories until {@link #run} ends, and checks that the store belongs to this mode. */
    void claimDirectories() {
        PrivateFiles.directory(files.portsDirectory());
        TreeSet<Path> directories = new TreeSet<>();
        directories.add(files.root());
        config.storeDirectory().ifPresent(store -> directories.add(PrivateFiles.directory(store)));
        try {
            directories.forEach(directory -> locks.add(DirectoryLock.acquire(directory)));
            config.storeDirectory().ifPresent(StoreMode.of(config)::claim);
        } catch (NatsServerException e) {
            locks.forEach(DirectoryLock::close);
            locks.clear();
            throw e;
        }
    }

    @Override
    public void run() {
        Optional<NatsServerException> failure = Optional.empty();
        try {
            lines.start();
            guard.start();
            new OrphanReaper(binary.binDirectory(), files.configFile(), timing.sleeper()).end();
            superviseUntilStop();
        } catch (NatsServerException e) {
            failure = Optional.of(e);
        } catch (Error e) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler()
                    .uncaughtException(thread, e); // the handler ends the process, with this as the reason
            failure = Optional.of(new NatsServerException(Reason.START_FAILED, "the supervision failed: " + e, e));
        } catch (InterruptedException | RuntimeException e) {
            failure = Optional.of(
                    new NatsServerException(Reason.START_FAILED, "the supervision of nats-server ended: " + e, e));
        }
        cleanUp();
        failure.ifPresentOrElse(lifecycle::failed, lifecycle::stopped);
    }

    private void cleanUp() {
        List<Runnable> steps = new ArrayList<>(List.of(guard::close, lines::close, this::removeChildFiles));
        locks.forEach(lock -> steps.add(lock::close));
        for (Runnable step : steps) {
            try {
                step.run();
            } catch (RuntimeException e) {
                log.warn("cannot clean up completely after nats-server: {}", e.getMessage());
            }
        }
        locks.clear();
    }

    private void superviseUntilStop() throws InterruptedException {
        while (!lifecycle.stopExpected()) {
            Optional<String> request = lifecycle.takePendingRequest();
            if (request.isPresent()) {
                carryOut(request.get());
            } else {
                superviseOnce();
            }
        }
    }

    private void superviseOnce() throws InterruptedException {
        Optional<Failure> failure = runOnce();
        if (lifecycle.stopExpected()) {
            endedInStop(failure);
        } else if (failure.isPresent()) {
            restartOrGiveUp(failure.get());
        }
    }

    private void endedInStop(Optional<Failure> failure) {
        failure.ifPresent(unplanned ->
                log.info("nats-server ended by itself while a stop was expected: {}", unplanned.message()));
        if (lifecycle.state() != ServerState.STOPPING) {
            lifecycle.transitionTo(ServerState.STOPPING, "");
        }
    }

    /**
     * Carries out a requested suspension or restart: waits until a suspension is over, then lets the next start begin.
     */
    private void carryOut(String reason) throws InterruptedException {
        Optional<String> suspension = lifecycle.suspension();
        if (suspension.isPresent()) {
            lifecycle.transitionTo(ServerState.SUSPENDED, suspension.get());
            log.warn("nats-server is suspended: {}", suspension.get());
            lifecycle.await(() -> lifecycle.suspension().isEmpty() || lifecycle.stopExpected());
        }
        tracker.reset();
        if (!lifecycle.stopExpected() && lifecycle.state() != ServerState.STARTING) {
            lifecycle.transitionTo(ServerState.STARTING, reason);
        }
    }

    private void restartOrGiveUp(Failure failure) throws InterruptedException {
        if (failure.isShortage()) {
            awaitHostResources(failure);
            return;
        }
        if (failure.reason() == Reason.ADDRESS_IN_USE
                && clientPort != config.clients().port()) {
            // Between two children, the system may give an ephemeral port to any socket. The child is not to blame.
            log.warn("restarting nats-server with another ephemeral port: {}", failure.message());
            clientPort = config.clients().port();
            return;
        }
        if (failure.permanent() && !everReady) {
            throw new NatsServerException(failure.reason(), failure.message(), null, failure.output());
        }
        Duration delay = tracker.failed(timing.nanoTime().getAsLong())
                .orElseThrow(() -> new NatsServerException(
                        Reason.GAVE_UP,
                        "gave up after " + tracker.failures() + " failures of nats-server in a row; the last: "
                                + failure.message(),
                        null,
                        failure.output()));
        lifecycle.problem(failure.message());
        lifecycle.transitionTo(ServerState.RESTARTING, failure.message());
        log.warn("restarting nats-server in {} ms: {}", delay.toMillis(), failure.message());
        boolean ignored = lifecycle.await(() -> lifecycle.stopExpected() || lifecycle.endRequested(), delay);
    }

    /**
     * Waits a moment before the next attempt while the host lacks resources. There is no limit on attempts: ending
     * this process would help only if it used up the resources itself.
     */
    private void awaitHostResources(Failure failure) throws InterruptedException {
        if (!inShortage) {
            inShortage = true;
            log.error(
                    "nats-server cannot be started, because this process or its host has no descriptors, processes,"
                            + " memory or disk space left; free some, or raise the limit (ulimit -n, -u). The start is repeated"
                            + " until it succeeds: {}",
                    failure.message());
        }
        lifecycle.problem(failure.message());
        if (lifecycle.state() != ServerState.RESTARTING) {
            lifecycle.transitionTo(ServerState.RESTARTING, failure.message());
        }
        boolean ignored = lifecycle.await(() -> lifecycle.stopExpected() || lifecycle.endRequested(), SHORTAGE_PAUSE);
    }

    private void removeChildFiles() {
        tlsFiles.removeChildFiles(files);
    }

    private void writeFiles(StoreSize store) {
        tlsFiles.write(files);
        configFile.write(files, clientPort, store.limit());
    }

    /** Runs one child from start to end. Returns nothing when the end was requested. */
    private Optional<Failure> runOnce() throws InterruptedException {
        ChildProcess child;
        StoreSize store;
        try {
            storeListener.beforeStart();
            store = StoreSize.of(config.storeDirectory());
            removeChildFiles();
            writeFiles(store);
            child = ChildProcess.launch(binary, files, launchers, guard, lines::offer);
        } catch (NatsServerException e) {
            // For example a full disk: permanent at the first start, worth another attempt if a child was ready before.
            return Optional.of(new Failure(e.reason(), String.valueOf(e.getMessage()), true, List.of()));
        } catch (IOException e) {
            return Optional.of(new Failure(Reason.STORE_UNCHECKED, String.valueOf(e.getMessage()), true, List.of()));
        }
        lifecycle.launched(child.pid(), child::kill);
        child.onExit(lifecycle::wake);
        boolean wasReady = false;
        try {
            Optional<Failure> notReady = awaitReady(child, store);
            if (notReady.isPresent()) {
                termination.terminate(child);
                return notReady;
            }
            wasReady = lifecycle.serverId().isPresent();
            awaitEndOrRequest(child);
            return lifecycle.endRequested() ? endAsRequested(child) : Optional.of(failureOfEnded(child));
        } finally {
            child.kill();
            child.output().awaitEnd(OUTPUT_LIMIT_MILLIS);
            lifecycle.childEnded();
            if (!child.isAlive()) {
                storeListener.afterEnd(wasReady && child.hasSucceeded());
            }
        }
    }

    private Optional<Failure> endAsRequested(ChildProcess child) throws InterruptedException {
        if (lifecycle.stopRequested()) {
            lifecycle.transitionTo(ServerState.STOPPING, "");
        }
        if (lifecycle.suspension().isPresent()) {
            termination.kill(child);
            return Optional.empty();
        }
        if (!lifecycle.stopRequested()) {
            log.info(
                    "starting nats-server again: {}", lifecycle.pendingRequest().orElse(""));
            lifecycle.transitionTo(
                    ServerState.STARTING, lifecycle.pendingRequest().orElse(""));
        }
        boolean mayLead =
                config.cluster().isPresent() && config.storeDirectory().isPresent();
        if (mayLead && everReady) {
            termination.handOver(child);
        } else {
            termination.terminate(child);
        }
        return Optional.empty();
    }

    /** Waits until the child ends or its end is requested. Meanwhile a {@link LivenessMonitor} queries it. */
    private void awaitEndOrRequest(ChildProcess child) throws InterruptedException {
        Optional<String> serverId = lifecycle.serverId();
        Optional<HostPort> address = lifecycle.clients();
        if (serverId.isEmpty() || address.isEmpty()) {
            return; // its end was requested before it was ready
        }
        try (LivenessMonitor liveness = new LivenessMonitor(
                lifecycle, serverId.get(), () -> probe.check(address.get(), config.serverName(), serverId.get()))) {
            liveness.start();
            lifecycle.await(() -> !child.isAlive() || lifecycle.endRequested());
        }
    }

    /**
     * Waits until the child is ready. Returns the failure if it is not; nothing when it is ready, or when its end is
     * requested.
     */
    private Optional<Failure> awaitReady(ChildProcess child, StoreSize store) throws InterruptedException {
        long begun = timing.nanoTime().getAsLong();
        Duration limit = startLimit.plus(store.readingTime());
        LoadProgress loading = new LoadProgress(store);
        String problem = "it has not opened its ports";
        lifecycle.problem(problem);
        while (!lifecycle.endRequested()) {
            if (child.awaitExit(STEP_MILLIS)) {
                return lifecycle.endRequested() ? Optional.empty() : Optional.of(failureOfEnded(child));
            }
            Optional<ListenPorts> ports = files.listeners(child.pid());
            Optional<String> serverId = child.output().serverId();
            if (ports.isPresent() && serverId.isPresent()) {
                HostPort address =
                        config.clients().reachableFromHere(ports.get().clientPort());
                ReadinessProbe.Result result = probe.check(address, config.serverName(), serverId.get());
                problem = result.problem();
                switch (result.outcome()) {
                    case READY -> {
                        ready(serverId.get(), ports.get(), address);
                        return Optional.empty();
                    }
                    case LOGIN_REFUSED -> {
                        return Optional.of(failure(Reason.CONFIGURATION_REFUSED, problem, child));
                    }
                    case FOREIGN -> {
                        return Optional.of(failure(Reason.ADDRESS_IN_USE, problem, child));
                    }
                    case NOT_YET -> lifecycle.problem(problem);
                }
            }
            Duration waited = Duration.ofNanos(timing.nanoTime().getAsLong() - begun);
            if (waited.compareTo(limit) > 0 && loading.hasAdvanced(child.pid())) {
                log.info("nats-server is still reading its store after {} s", waited.toSeconds());
                limit = waited.plus(startLimit);
            } else if (waited.compareTo(limit) > 0) {
                String message = "nats-server (pid " + child.pid() + ") was not ready within " + limit.toMillis()
                        + " ms: " + problem;
                return Optional.of(new Failure(Reason.TIMED_OUT, message, false, lines(child)));
            }
        }
        return Optional.empty();
    }

    private static Optional<HostPort> onLoopback(OptionalInt port) {
        return port.isPresent() ? Optional.of(new HostPort("127.0.0.1", port.getAsInt())) : Optional.empty();
    }

    private void ready(String serverId, ListenPorts ports, HostPort address) {
        everReady = true;
        inShortage = false;
        clientPort = ports.clientPort();
        tracker.ready(timing.nanoTime().getAsLong());
        lifecycle.ready(serverId, address, onLoopback(ports.monitoringPort()), onLoopback(ports.webSocketPort()));
        log.info("nats-server {} is ready on {}", binary.version(), address);
    }

    private Failure failure(Reason reason, String message, ChildProcess child) {
        return new Failure(reason, message, true, lines(child));
    }

    private Failure failureOfEnded(ChildProcess child) throws InterruptedException {
        child.output().awaitEnd(OUTPUT_LIMIT_MILLIS);
        Optional<String> taken = child.output().lastLines().stream()
                .flatMap(line -> FatalLine.addressInUse(line.message()).stream())
                .findFirst();
        if (taken.isPresent()) {
            String message =
                    taken.get() + " is in use by another process; choose another address, or stop that process";
            return failure(Reason.ADDRESS_IN_USE, message, child);
        }
        Reason reason = child.couldNotBeExecuted() ? Reason.BINARY_UNUSABLE : Reason.START_FAILED;
        String message = child.exitDescription() + complaints(child);
        return new Failure(reason, message, child.refusedToRun(), lines(child));
    }

    /** Returns the last warnings and errors of the child as an addition to a message. */
    private static String complaints(ChildProcess child) {
        List<String> lines = child.output().lastLines().stream()
                .filter(line -> line.level().toInt() >= Level.WARN.toInt())
                .filter(line -> !line.message().startsWith(ChildOutput.PLAIN_WEB_SOCKET))
                .map(LogLine::message)
                .toList();
        return lines.isEmpty()
                ? ""
                : "; it said: "
                        + String.join(" | ", lines.subList(Math.max(0, lines.size() - LINES_IN_MESSAGE), lines.size()));
    }

    private static List<String> lines(ChildProcess child) {
        return child.output().lastLines().stream().map(LogLine::message).toList();
    }
}
