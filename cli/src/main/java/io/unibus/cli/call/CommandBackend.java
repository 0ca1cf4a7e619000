package io.unibus.cli.call;

import io.unibus.cli.terminal.ErrorTail;
import io.unibus.client.CallException;
import io.unibus.client.job.IncomingJob;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one process for each task: the body is its input, and its output is the reply. The task ends when the process has exited
 * and its output has ended.
 */
final class CommandBackend implements ServiceBackend {
    private static final Logger log = LoggerFactory.getLogger(CommandBackend.class);
    private static final int PIECE_BYTES = 64 * 1024;
    static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern TASK_VARIABLE = Pattern.compile("CALL_HEADER_.*|JOB_(ID|ATTEMPT|TENANT|TICK|TAG_.*)|"
            + AttemptSocket.VARIABLE + "|" + AttemptSocket.STEP_VARIABLE);

    private final List<String> words;
    private final Duration outputTimeout;
    private final boolean hasErrorDetails;
    private final Function<String, Endpoint> members;
    private final Set<ProcessTree> running = ConcurrentHashMap.newKeySet();

    CommandBackend(List<String> words) {
        this(words, OUTPUT_TIMEOUT, false);
    }

    CommandBackend(List<String> words, Duration outputTimeout, boolean hasErrorDetails) {
        this(words, outputTimeout, hasErrorDetails, Endpoint::parse);
    }

    /**
     * @param outputTimeout limits the wait for the end of the output after the command has exited
     * @param members finds a member that a script names
     */
    CommandBackend(
            List<String> words, Duration outputTimeout, boolean hasErrorDetails, Function<String, Endpoint> members) {
        this.members = members;
        this.hasErrorDetails = hasErrorDetails;
        this.words = List.copyOf(words);
        this.outputTimeout = outputTimeout;
    }

    @Override
    public void run(ServiceTask task, ReplyOutput reply) throws IOException, InterruptedException {
        if (task.job().isEmpty()) {
            runProcess(task, Optional.empty(), reply);
            return;
        }
        try (AttemptSocket socket = openSocket(task.job().orElseThrow())) {
            try {
                runProcess(task, Optional.of(socket), reply);
            } catch (CallException e) {
                throw socket.verdict().getNow(e);
            }
            if (socket.verdict().isDone()) { // the command has trapped its signal, and exited with 0
                throw socket.verdict().join();
            }
        }
    }

    private void runProcess(ServiceTask task, Optional<AttemptSocket> socket, OutputStream reply)
            throws IOException, InterruptedException {
        try (OutputPipe pipe = openPipe();
                OutputPipe errors = hasErrorDetails ? openPipe() : null) {
            ProcessTree tree = start(task, socket, pipe, errors == null ? Redirect.INHERIT : errors.sink());
            var unused = socket.map(open -> open.over().thenRun(tree::end));
            running.add(tree);
            try (tree) {
                pipe.detach();
                ErrorTail tail = new ErrorTail();
                if (errors != null) {
                    errors.detach();
                    tail.follow(errors.source());
                }
                Runnable finishSteps = () ->
                        socket.ifPresent(open -> open.finishSteps(tree.command().exitValue()));
                CompletableFuture<IOException> bodyFailure = new CompletableFuture<>();
                // A call that loses its body is cancelled anyway. The command of a job would wait for ever.
                var unusedToo = socket.map(open -> bodyFailure.thenRun(tree::end));
                DaemonThreads.start(
                        "serve-input", () -> feed(task.body(), tree.command().getOutputStream(), bodyFailure));
                boolean isComplete = new CommandOutput(tree, pipe.source(), outputTimeout, finishSteps).copyTo(reply);
                int exitCode = tree.command().waitFor();
                finishSteps.run();
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (bodyFailure.isDone()) {
                    throw bodyFailure.join();
                }
                socket.ifPresent(open -> open.exited(exitCode));
                requireSuccess(exitCode, isComplete, tail.awaitLines());
            } finally {
                running.remove(tree);
            }
        }
    }

    private static void requireSuccess(int exitCode, boolean isComplete, String errorLines) {
        if (exitCode != 0) {
            throw new CallException(
                    CallException.FAILED, "the command has ended with exit code " + exitCode + errorLines);
        }
        if (!isComplete) {
            throw new CallException(
                    CallException.FAILED,
                    "the reply may be truncated, since a process was stopped with its output open: the command must"
                            + " wait for its background processes, or redirect their output");
        }
    }

    private static OutputPipe openPipe() throws BackendDownException, InterruptedException {
        try {
            return OutputPipe.open();
        } catch (IOException e) {
            throw new BackendDownException("the worker cannot create a pipe in its temporary directory", e);
        }
    }

    private AttemptSocket openSocket(IncomingJob job) throws BackendDownException {
        try {
            return AttemptSocket.open(job, members);
        } catch (IOException e) {
            throw new BackendDownException("the worker cannot create a socket in its temporary directory", e);
        }
    }

    private ProcessTree start(ServiceTask task, Optional<AttemptSocket> socket, OutputPipe pipe, Redirect errors)
            throws BackendDownException {
        try {
            return ProcessTree.startUntilClosed(
                    words, environment -> describe(task, socket, environment), pipe.sink(), errors);
        } catch (IOException e) {
            throw new BackendDownException("the worker cannot start its command", e);
        }
    }

    /** Sets the variables of a task. The prefix keeps a caller's headers from variables such as {@code PATH}. */
    private static void describe(ServiceTask task, Optional<AttemptSocket> socket, Map<String, String> environment) {
        environment.keySet().removeIf(TASK_VARIABLE.asMatchPredicate());
        environment.put("CALL_SERVICE", task.service());
        environment.put("CALLER_ENDPOINT", task.caller().nkey());
        environment.put("CALLER_NAME", task.callerName().map(MemberName::value).orElse(""));
        task.headers().forEach((name, value) -> environment.put(variableOf("CALL_HEADER_", name), value));
        socket.ifPresent(
                open -> environment.put(AttemptSocket.VARIABLE, open.path().toString()));
        task.job().ifPresent(attempt -> {
            environment.put("JOB_ID", attempt.id());
            environment.put("JOB_ATTEMPT", Integer.toString(attempt.attempt()));
            environment.put("JOB_TENANT", requireNoNul(attempt.tenant().orElse("")));
            environment.put("JOB_TICK", attempt.tick().map(Instant::toString).orElse(""));
            attempt.tags().forEach((name, value) -> environment.put(variableOf("JOB_TAG_", name), requireNoNul(value)));
        });
    }

    private static String variableOf(String prefix, String name) {
        return prefix + name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
    }

    private static String requireNoNul(String value) {
        if (value.indexOf(0) >= 0) {
            throw new CallException(
                    HttpBackend.BAD_REQUEST,
                    "its tenant or a tag has the character NUL, which no variable can hold: submit it without that");
        }
        return value;
    }

    /** Copies the body. Leaves the input open after a failure, or the command would take a part of the body for all of it. */
    private static void feed(InputStream body, OutputStream input, CompletableFuture<IOException> bodyFailure) {
        byte[] piece = new byte[PIECE_BYTES];
        try {
            for (int length = read(body, piece, bodyFailure); length >= 0; length = read(body, piece, bodyFailure)) {
                input.write(piece, 0, length);
                input.flush();
            }
            input.close();
        } catch (IOException e) {
            log.debug("the call has ended, or its command reads no more", e);
        }
    }

    private static int read(InputStream body, byte[] piece, CompletableFuture<IOException> failure) throws IOException {
        try {
            return body.read(piece);
        } catch (IOException e) {
            failure.complete(e);
            throw e;
        }
    }

    @Override
    public void close() {
        running.forEach(ProcessTree::close);
    }
}
