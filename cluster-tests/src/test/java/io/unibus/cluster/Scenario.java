package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Endpoint;
import io.unibus.testsupport.FullTier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The directory, nodes and commands of one test, or, in a static field, of all tests of a class. Afterwards it requires
 * that no process is left, and that no log has an ERROR that the test did not announce. When a test fails, it keeps the
 * directory, with a thread dump of each node, and prints its path.
 */
public final class Scenario implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final Pattern TROUBLE =
            Pattern.compile("^\\S+Z ERROR .*|^Exception in thread .*|.*unexpected failure; please report.*");
    private static final Pattern WARNING = Pattern.compile("^\\S+Z (WARN|ERROR) ");
    private static final Pattern ACTION =
            Pattern.compile("(WARN|ERROR) +(\\w+Guard|Supervisor|StopKeeper|IsolationWatch) ");
    private static final int SHOWN_ACTIONS = 8;
    private static final int SHOWN_WARNINGS = 40;
    private static final Duration END_LIMIT = TierLimit.ofSeconds(5);

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<Pattern> expectedErrors = new ArrayList<>();
    private final List<AutoCloseable> closers = new ArrayList<>();
    private final AtomicInteger names = new AtomicInteger();
    private @Nullable Path root;
    private boolean shared;
    private boolean failed;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        shared = true;
        begin(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        if (!shared) {
            begin(context);
        }
    }

    private void begin(ExtensionContext context) throws IOException {
        Path scenarios = Path.of(System.getProperty("unibus.scenarios", "target/scenarios"));
        Files.createDirectories(scenarios);
        String name = context.getRequiredTestClass().getSimpleName() + "-";
        root = Files.createTempDirectory(scenarios.toRealPath(), name);
        Files.createDirectory(logs());
    }

    public Path root() {
        return Optional.ofNullable(root).orElseThrow();
    }

    public Path logs() {
        return root().resolve("logs");
    }

    /** Returns a path in the directory of the test. Nothing need be there. */
    public Path directory(String name) {
        return root().resolve(name);
    }

    /** Returns the options of a single node. Only in the full tier does it have the product's short {@code --op-timeout}. */
    public NodeProcess.Builder aNode() {
        NodeProcess.Builder node = new NodeProcess.Builder(this);
        return FullTier.isRunning() ? node : node.environment("UNIBUS_OP_TIMEOUT", Unibus.LONG_OP_TIMEOUT);
    }

    public Cluster.Builder aCluster() {
        return new Cluster.Builder(this);
    }

    public Unibus unibus() {
        return new Unibus(logs());
    }

    /** Puts an admin on the allowlist of the node in {@code data}, whether or not it runs. */
    public void addAdmin(Endpoint endpoint) {
        String data = directory("data").toString();
        String handle = "admin-" + endpoint.nkey().substring(50);
        Unibus.runInProcess("user", "add", endpoint.nkey(), "--handle", handle, "--admin", "--data-dir", data);
    }

    /** Allows errors in the logs whose lines contain this text. */
    public void expectError(String text) {
        expectedErrors.add(Pattern.compile(Pattern.quote(text)));
    }

    /** Closes something after the nodes have ended, also when the test failed. What was added last is closed first. */
    public void closeAfterwards(AutoCloseable closer) {
        closers.add(0, closer);
    }

    public String nextName(String kind) {
        return kind + "-" + names.incrementAndGet();
    }

    void started(NodeProcess node) {
        nodes.add(node);
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        if (context.getExecutionException().isPresent()) {
            failed = true;
            nodes.stream().filter(NodeProcess::isAlive).forEach(this::dumpThreads);
        }
        if (!shared) {
            end();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        failed |= context.getExecutionException().isPresent(); // shared nodes did not start
        end();
    }

    private void end() throws Exception {
        try {
            if (!failed) {
                stopAll();
                requireNoProcessLeft();
                requireNoUnexpectedError();
            }
        } catch (AssertionError e) {
            failed = true;
            throw e;
        } finally {
            endAll();
            if (failed) {
                printLastWarnings();
                System.out.println("kept for a look: " + root());
            } else {
                delete(root());
            }
        }
    }

    /** Prints the last warnings and errors of all nodes in the order of their times, since CI keeps only the output. */
    private void printLastWarnings() {
        List<String> lines = nodes.stream()
                .filter(node -> Files.exists(node.logFile()))
                .flatMap(node -> node.log()
                        .lines()
                        .filter(WARNING.asPredicate())
                        .map(line -> line + " (" + node.logFile().getFileName() + ")"))
                .sorted()
                .toList();
        printLast(lines, SHOWN_WARNINGS);
        System.out.println("the last actions of guards and supervisors:");
        printLast(lines.stream().filter(ACTION.asPredicate()).toList(), SHOWN_ACTIONS);
    }

    private static void printLast(List<String> lines, int count) {
        lines.stream().skip(Math.max(0, lines.size() - count)).forEach(System.out::println);
    }

    private void stopAll() {
        List<NodeProcess> running = nodes.stream().filter(NodeProcess::isAlive).toList();
        running.forEach(NodeProcess::terminate);
        running.forEach(NodeProcess::awaitStopped);
    }

    private void endAll() throws Exception {
        nodes.stream().filter(NodeProcess::isAlive).forEach(NodeProcess::killJvm);
        Await.until("the end of what nodes left", END_LIMIT, () -> {
            Proc.touching(root()).forEach(Proc::kill);
            return Proc.touching(root()).isEmpty();
        });
        for (AutoCloseable closer : closers) {
            closer.close();
        }
    }

    private void requireNoProcessLeft() {
        Await.until(
                "the end of all processes in " + root(),
                END_LIMIT,
                () -> Proc.touching(root()).isEmpty());
    }

    private void requireNoUnexpectedError() throws IOException {
        List<String> errors = new ArrayList<>();
        try (Stream<Path> logs = Files.list(logs())) {
            for (Path log : logs.toList()) {
                Files.readAllLines(log).stream()
                        .filter(this::isUnexpected)
                        .forEach(line -> errors.add(log.getFileName() + ": " + line));
            }
        }
        assertThat(errors).as("unexpected errors in logs").isEmpty();
    }

    private boolean isUnexpected(String line) {
        return TROUBLE.matcher(line).matches()
                && expectedErrors.stream()
                        .noneMatch(expected -> expected.matcher(line).find());
    }

    private void dumpThreads(NodeProcess node) {
        Path jstack = Path.of(System.getProperty("java.home"), "bin", "jstack");
        Path dump = logs().resolve("threads-of-" + node.pid() + ".txt");
        try {
            Process dumping = new ProcessBuilder(jstack.toString(), "-l", Long.toString(node.pid()))
                    .redirectErrorStream(true)
                    .redirectOutput(dump.toFile())
                    .start();
            if (!dumping.waitFor(10, TimeUnit.SECONDS)) {
                dumping.destroyForcibly();
            }
        } catch (IOException e) {
            System.out.println("no thread dump of " + node.pid() + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Deletes a directory with all that is in it. */
    public static void delete(Path root) {
        try {
            Files.walkFileTree(root, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.delete(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException e) throws IOException {
                    Files.delete(directory);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
