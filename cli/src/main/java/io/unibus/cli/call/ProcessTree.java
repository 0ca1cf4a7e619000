package io.unibus.cli.call;

import io.unibus.cli.program.ChildPrograms;
import io.unibus.cli.terminal.UserLocale;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command with all processes that it starts. They are found as its descendants, by its session, and by a variable in their
 * environment. A shell process, the guard, ends them at {@link #close}, and when this JVM dies.
 * Thread-safe; closed by whoever started it.
 */
public final class ProcessTree implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ProcessTree.class);
    /** Longer than the guard's own limit. */
    private static final Duration END_LIMIT = Duration.ofSeconds(8);

    private static final String GUARD_SCRIPT = guardScript();
    /** A session of their own also keeps the terminal's Ctrl-C from the command and its guard. */
    private static final List<String> NEW_SESSION = sessionStarter(ProcessTree::findProgram);

    private final Process command;
    private final Process guard;
    private final AtomicBoolean isEnding = new AtomicBoolean();

    private ProcessTree(Process command, Process guard) {
        this.command = command;
        this.guard = guard;
    }

    /**
     * Starts a command without a shell, and ends all processes when it exits. Its standard error is that of this process.
     *
     * @param environment changes the variables that it inherits
     */
    public static ProcessTree start(List<String> words, Consumer<Map<String, String>> environment) throws IOException {
        ProcessTree tree = startUntilClosed(words, environment, Redirect.PIPE, Redirect.INHERIT);
        var unused = tree.command.onExit().thenRun(tree::end);
        return tree;
    }

    /** Starts a command as {@link #start} does, but lets its other processes go on after its exit. */
    static ProcessTree startUntilClosed(
            List<String> words, Consumer<Map<String, String>> environment, Redirect output, Redirect errors)
            throws IOException {
        return launch(words, environment, Redirect.PIPE, output, errors);
    }

    /** Starts a command with the input and output of this process. Its other processes go on after its exit. */
    public static ProcessTree startInheriting(List<String> words, Consumer<Map<String, String>> environment)
            throws IOException {
        return launch(words, environment, Redirect.INHERIT, Redirect.INHERIT, Redirect.INHERIT);
    }

    private static ProcessTree launch(
            List<String> words,
            Consumer<Map<String, String>> environment,
            Redirect input,
            Redirect output,
            Redirect errors)
            throws IOException {
        if (findProgram(words.get(0)).isEmpty()) { // setsid would start, and turn this into an exit code
            throw new NoSuchFileException(words.get(0), null, "there is no such program that you may run");
        }
        String mark = "CALL_TREE_" + UUID.randomUUID().toString().replace("-", "");
        ProcessBuilder builder =
                inNewSession(words).redirectInput(input).redirectOutput(output).redirectError(errors);
        UserLocale.restoreIn(builder.environment());
        environment.accept(builder.environment());
        builder.environment().put(mark, "1");
        Process guard = startGuard(mark, Path.of("/proc"));
        ProcessTree tree;
        try {
            tree = new ProcessTree(builder.start(), guard);
        } catch (IOException e) {
            guard.destroyForcibly();
            throw e;
        }
        tree.tellGuard(Long.toString(tree.command.pid()));
        var unused = tree.command.onExit().thenRun(() -> tree.tellGuard("exited"));
        return tree;
    }

    static Process startGuard(String mark, Path processTable) throws IOException {
        ProcessBuilder guard = inNewSession(
                        List.of("/bin/sh", "-c", GUARD_SCRIPT, "unibus-serve-guard", mark, processTable.toString()))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        guard.environment().keySet().retainAll(Set.of("PATH"));
        guard.environment().merge("PATH", "/usr/bin:/bin", (own, usual) -> usual + ":" + own);
        return guard.start();
    }

    private static ProcessBuilder inNewSession(List<String> words) {
        List<String> all = new ArrayList<>(NEW_SESSION);
        all.addAll(words);
        return ChildPrograms.builder(all);
    }

    /** Returns the words that run a command in a new session, if a program can do so. macOS has Perl, but no {@code setsid}. */
    static List<String> sessionStarter(Function<String, Optional<Path>> programs) {
        String script = "use POSIX 'setsid'; setsid; exec { $ARGV[0] } @ARGV; warn qq($ARGV[0]: $!\\n); exit 126";
        return programs.apply("setsid")
                .map(setsid -> List.of(setsid.toString(), "--"))
                .or(() -> programs.apply("perl").map(perl -> List.of(perl.toString(), "-e", script, "--")))
                .orElse(List.of());
    }

    /** Returns the file that a shell would run for a name. */
    public static Optional<Path> findProgram(String name) {
        Stream<Path> candidates = name.contains("/")
                ? Stream.of(Path.of(name))
                : Stream.of(System.getenv()
                                .getOrDefault("PATH", "/usr/bin:/bin")
                                .split(":", -1))
                        .map(directory -> Path.of(directory, name));
        return candidates
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    public Process command() {
        return command;
    }

    boolean isEnding() {
        return isEnding.get();
    }

    /** Begins to end all processes, without waiting. */
    void end() {
        if (isEnding.compareAndSet(false, true)) {
            Stream<ProcessHandle> known = command.isAlive()
                    ? Stream.concat(Stream.of(command.toHandle()), command.descendants())
                    : Stream.empty();
            tellGuard(known.map(process -> Long.toString(process.pid())).collect(Collectors.joining(" ")));
        }
    }

    private void tellGuard(String line) {
        try {
            guard.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            guard.getOutputStream().flush();
        } catch (IOException e) {
            log.debug("the guard of a command is gone", e);
        }
    }

    /** Ends all processes, and waits for that, also on an interrupted thread. */
    @Override
    public void close() {
        end();
        guard.onExit()
                .completeOnTimeout(guard, END_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (command.isAlive()) { // somebody has killed the guard
            command.descendants().forEach(ProcessHandle::destroyForcibly);
            command.toHandle().destroyForcibly();
        }
        guard.destroyForcibly();
    }

    private static String guardScript() {
        try (InputStream script = Objects.requireNonNull(ProcessTree.class.getResourceAsStream("tree-guard.sh"))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
