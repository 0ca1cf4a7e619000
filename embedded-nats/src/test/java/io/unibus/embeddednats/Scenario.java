package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.slf4j.LoggerFactory;

/**
 * Holds the directory, servers and processes of one test. {@link #close} ends them and checks that no process is left.
 */
final class Scenario {
    /** Restarts within milliseconds, and gives up after five failures. */
    static final RestartPolicy QUICK = new RestartPolicy(
            Duration.ofMillis(1), Duration.ofMillis(5), 0.5, 5, Duration.ofSeconds(30), HangLimit.DURATION);

    static final Secret PASSWORD = Secret.of("pass \"quoted\" \\ $HOME");

    final Path root;
    final Path data;
    final Path bin;
    final InstalledBinary binary;
    final List<ServerState> states = new CopyOnWriteArrayList<>();
    private final Deque<AutoCloseable> closers = new ArrayDeque<>();

    Scenario() {
        try {
            root = Files.createTempDirectory("embedded-nats-").toRealPath();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        data = root.resolve("data dir");
        bin = root.resolve("bin");
        binary = NatsBinary.bundled().installInto(bin);
    }

    /** Returns a configuration with one account that has JetStream and a user with a password. */
    ServerConfig.Builder config() {
        return config(data);
    }

    static ServerConfig.Builder config(Path data) {
        return ServerConfig.builder("test-server")
                .jetStream(data.resolve("jetstream"))
                .account(new NatsAccount("APP", true, List.of(NatsUser.password("app", PASSWORD))));
    }

    NatsServer.Builder builder(ServerConfig config) {
        return builder(binary, config, data).listener((state, reason) -> states.add(state));
    }

    static NatsServer.Builder builder(InstalledBinary binary, ServerConfig config, Path data) {
        return NatsServer.builder(binary, config, data)
                .probeLogin(ProbeLogin.password("app", PASSWORD))
                .restartPolicy(QUICK);
    }

    /** Builds a server, which {@link #close} closes. */
    NatsServer build(NatsServer.Builder builder) {
        return closeLater(builder.build());
    }

    NatsServer started() {
        NatsServer server = build(builder(config().build()));
        server.start(HangLimit.DURATION);
        return server;
    }

    <T extends AutoCloseable> T closeLater(T closer) {
        closers.push(closer);
        return closer;
    }

    /** Registers a process that {@link #close} kills. */
    Process killLater(Process process) {
        closers.push(() -> {
            process.destroyForcibly();
            process.waitFor();
        });
        return process;
    }

    /** Returns the running servers of this scenario. */
    List<ProcessIdentity> servers() {
        return ProcessHandle.allProcesses()
                .flatMap(handle -> ProcessIdentity.of(handle.pid()).stream())
                .filter(process -> process.executable().startsWith(bin))
                .toList();
    }

    /**
     * Returns every process whose command line names this scenario, except this JVM: servers, their launchers and
     * guards, JVMs.
     */
    List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses()
                .filter(handle -> handle.pid() != ProcessHandle.current().pid())
                .filter(handle -> handle.info().commandLine().orElse("").contains(root.toString()))
                .toList();
    }

    /** Captures the child's log from now on, at every level. Copy the list before reading it while the child runs. */
    ListAppender<ILoggingEvent> capture() {
        Logger logger = (Logger) LoggerFactory.getLogger("nats-server");
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.list = Collections.synchronizedList(new ArrayList<>());
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.TRACE);
        logger.setAdditive(false);
        closers.push(() -> {
            logger.detachAppender(appender);
            logger.setLevel(before);
            logger.setAdditive(true);
        });
        return appender;
    }

    /** Returns a free address, for tests that need it before anything listens there. */
    static HostPort freeAddress() throws IOException {
        return new HostPort("127.0.0.1", ReservedPorts.next());
    }

    static void await(String what, Duration limit, BooleanSupplier condition) throws InterruptedException {
        Awaitility.await(what)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(limit)
                .until(condition::getAsBoolean, Boolean::booleanValue);
    }

    static void signal(String name, long pid) throws IOException, InterruptedException {
        kill("-" + name + " " + pid + (name.equals("STOP") ? awaitStop(pid) : ""));
    }

    static void signalGroup(String name, long group) throws IOException, InterruptedException {
        kill("-s " + name + " -- -" + group);
    }

    private static void kill(String arguments) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("/bin/sh", "-c", "kill " + arguments).start();
        assertThat(kill.waitFor()).as("kill " + arguments).isZero();
    }

    /** Ends everything, and fails when a process was left. */
    void close() throws Exception {
        while (!closers.isEmpty()) {
            closers.pop().close();
        }
        List<String> left = awaitProcessesEnd().stream()
                .map(handle -> handle.pid() + " " + handle.info().commandLine().orElse(""))
                .toList();
        processes().forEach(ProcessHandle::destroyForcibly);
        await("the end of " + left, HangLimit.DURATION, () -> processes().isEmpty());
        delete(root);
        assertThat(left).as("processes left behind").isEmpty();
    }

    /**
     * Waits for the end of all processes. The guard of a killed JVM checks only periodically whether its
     * child has ended.
     */
    private List<ProcessHandle> awaitProcessesEnd() throws InterruptedException {
        long deadline = System.nanoTime() + HangLimit.DURATION.toNanos();
        List<ProcessHandle> left = processes();
        while (!left.isEmpty() && System.nanoTime() - deadline < 0) {
            Thread.sleep(2);
            left = processes();
        }
        return left;
    }

    private static void delete(Path root) throws IOException {
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @org.jspecify.annotations.Nullable IOException e)
                    throws IOException {
                Files.delete(directory);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /**
     * Returns a command that waits until every thread of a process has stopped: the signal lets them run on for a
     * moment.
     */
    private static String awaitStop(long pid) {
        return " && while grep -L '^State:.T' /proc/" + pid
                + "/task/*/status 2>/dev/null | grep -q .; do sleep 0.01; done";
    }
}
