package io.unibus.node.cli.call;

import io.unibus.client.CallException;
import io.unibus.protocol.chain.MemberName;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one process for each task: the body is its input, and its output is the reply. The task ends when it exits. */
final class CommandBackend implements ServiceBackend {
    private static final Logger log = LoggerFactory.getLogger(CommandBackend.class);
    private static final int PIECE_BYTES = 64 * 1024;
    private static final Duration POLL = Duration.ofMillis(200);
    /** Bounds the wait for the output's end after the command's exit: a process that has escaped the tree may hold it. */
    private static final int MOST_SILENT_POLLS = 50;

    private static final Pattern TASK_VARIABLE = Pattern.compile("CALL_HEADER_.*|JOB_ID|JOB_ATTEMPT");

    private final List<String> words;
    private final Set<ProcessTree> running = ConcurrentHashMap.newKeySet();

    CommandBackend(List<String> words) {
        this.words = List.copyOf(words);
    }

    @Override
    public void run(ServiceTask task, OutputStream reply) throws IOException, InterruptedException {
        ProcessTree tree = start(task);
        running.add(tree);
        try (tree) {
            DaemonThreads.start(
                    "serve-input", () -> feed(task.body(), tree.command().getOutputStream()));
            relay(tree.command(), reply);
            int exitCode = tree.command().waitFor();
            if (exitCode != 0) {
                throw new CallException(CallException.FAILED, "the command has ended with exit code " + exitCode);
            }
        } finally {
            running.remove(tree);
        }
    }

    private ProcessTree start(ServiceTask task) throws BackendDownException {
        try {
            return ProcessTree.start(words, environment -> describe(task, environment));
        } catch (IOException e) {
            throw new BackendDownException("the worker cannot start its command", e);
        }
    }

    /** Sets the variables of a task. The prefix keeps a caller's headers from variables such as {@code PATH}. */
    private static void describe(ServiceTask task, Map<String, String> environment) {
        environment.keySet().removeIf(TASK_VARIABLE.asMatchPredicate());
        environment.put("CALL_SERVICE", task.service());
        environment.put("CALLER_ENDPOINT", task.caller().nkey());
        environment.put("CALLER_NAME", task.callerName().map(MemberName::value).orElse(""));
        task.headers()
                .forEach((name, value) -> environment.put(
                        "CALL_HEADER_" + name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_"), value));
        task.job().ifPresent(attempt -> {
            environment.put("JOB_ID", attempt.jobId());
            environment.put("JOB_ATTEMPT", Integer.toString(attempt.number()));
        });
    }

    /** Copies the body. Leaves the input open after a failure, or the command would take a part of the body for all of it. */
    private static void feed(InputStream body, OutputStream input) {
        byte[] piece = new byte[PIECE_BYTES];
        try {
            for (int length = body.read(piece); length >= 0; length = body.read(piece)) {
                input.write(piece, 0, length);
                input.flush();
            }
            input.close();
        } catch (IOException e) {
            log.debug("the call has ended, or its command reads no more", e);
        }
    }

    /** Copies the output. Another thread reads it, since an interrupt does not end the read of a pipe. */
    private static void relay(Process command, OutputStream reply) throws IOException, InterruptedException {
        BlockingQueue<ByteBuffer> pieces = new ArrayBlockingQueue<>(1);
        Thread reader = DaemonThreads.start("serve-output", () -> read(command.getInputStream(), pieces));
        try {
            int silentPolls = 0;
            while (silentPolls < MOST_SILENT_POLLS) {
                boolean hasExited = !command.isAlive();
                ByteBuffer piece = pieces.poll(POLL.toMillis(), TimeUnit.MILLISECONDS);
                if (piece == null) {
                    silentPolls += hasExited ? 1 : 0;
                } else if (piece.hasRemaining()) {
                    reply.write(piece.array(), piece.arrayOffset(), piece.limit());
                    reply.flush();
                } else {
                    return;
                }
            }
            throw new CallException(CallException.FAILED, "the command has exited, but its output has not ended");
        } finally {
            reader.interrupt();
        }
    }

    /** Hands over the pieces of the output, and an empty one at its end. */
    private static void read(InputStream output, BlockingQueue<ByteBuffer> pieces) {
        try (output) {
            int length;
            do {
                byte[] piece = new byte[PIECE_BYTES];
                length = output.read(piece);
                pieces.put(ByteBuffer.wrap(piece, 0, Math.max(0, length)));
            } while (length > 0);
        } catch (IOException e) {
            log.debug("the output of a command cannot be read", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        running.forEach(ProcessTree::close);
    }
}
