package io.unibus.cli.call;

import io.unibus.cli.attempt.AttemptMessage;
import io.unibus.cli.attempt.AttemptMessage.Kind;
import io.unibus.cli.attempt.ScriptFlow;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.call.CallPart;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobSleepException;
import io.unibus.client.job.StepOption;
import io.unibus.client.job.StepRun;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix socket through which a command reaches its attempt at a job, as with {@code unibus job step}. It lies in a directory
 * that only this user can enter. Each connection carries one request or one step. Closed by whoever opened it.
 */
public final class AttemptSocket implements Closeable {
    /** The variable that tells a command the socket's path. */
    public static final String VARIABLE = "JOB_SOCKET";

    /** The variable that tells the command of a step the name of that step, encoded as in a URL. */
    public static final String STEP_VARIABLE = "JOB_STEP";

    private static final Logger log = LoggerFactory.getLogger(AttemptSocket.class);

    private final IncomingJob job;
    private final StepRun steps;
    private final ScriptFlow flow;
    private final Path directory;
    private final ServerSocketChannel listener;
    private final CompletableFuture<RuntimeException> verdict = new CompletableFuture<>();
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();
    private volatile Optional<String> wrongArgument = Optional.empty();

    private AttemptSocket(
            IncomingJob job, Function<String, Endpoint> members, Path directory, ServerSocketChannel listener) {
        this.job = job;
        this.steps = new StepRun(job);
        this.flow = new ScriptFlow(steps, members);
        this.directory = directory;
        this.listener = listener;
    }

    static AttemptSocket open(IncomingJob job, Function<String, Endpoint> members) throws IOException {
        AttemptSocket socket = new AttemptSocket(
                job,
                members,
                OutputPipe.createPrivateDirectory(),
                ServerSocketChannel.open(StandardProtocolFamily.UNIX));
        try {
            socket.listener.bind(UnixDomainSocketAddress.of(socket.path()));
        } catch (IOException e) {
            socket.close();
            throw new IOException(socket.path() + ": " + e.getMessage() + ": " + OutputPipe.DIRECTORY_ADVICE, e);
        }
        DaemonThreads.start("serve-attempt", socket::accept);
        return socket;
    }

    Path path() {
        return directory.resolve("job");
    }

    /** Returns what the handler must throw, once the command has asked to fail or to sleep. */
    CompletableFuture<RuntimeException> verdict() {
        return verdict;
    }

    /** Completes when the running steps have finished after the verdict. The processes must then be ended. */
    CompletableFuture<Boolean> over() {
        return over;
    }

    /** Fails the job for good if the script has passed on the exit code of a wrong argument, which each attempt would repeat. */
    void exited(int exitCode) {
        if (exitCode == ExitCode.USAGE.code()) {
            wrongArgument.ifPresent(why -> verdict.complete(JobFailureException.permanent(CallException.FAILED, why)));
        }
    }

    void finishSteps(int exitCode) {
        steps.finish(exitCode == 0 && !verdict.isDone());
    }

    private void accept() {
        List<Thread> responders = new ArrayList<>();
        try (listener) {
            while (listener.isOpen()) {
                SocketChannel connection = listener.accept();
                responders.removeIf(responder -> !responder.isAlive());
                responders.add(DaemonThreads.start("serve-attempt-request", () -> respond(connection)));
            }
        } catch (IOException e) {
            log.debug("the socket of an attempt is closed", e);
        } finally {
            responders.forEach(Thread::interrupt);
        }
    }

    private void respond(SocketChannel connection) {
        try (connection) {
            AttemptMessage first = AttemptMessage.readFrom(connection);
            boolean isInside = first.kind() == Kind.INSIDE;
            AttemptMessage request = isInside ? AttemptMessage.readFrom(connection) : first;
            steps.inside(isInside ? first.name() : "", () -> responseTo(request, connection))
                    .writeTo(connection);
        } catch (IOException | InterruptedException e) {
            log.debug("a command has left its request", e);
        } catch (Exception e) {
            log.error("the request of a command has failed unexpectedly", e);
        }
    }

    private AttemptMessage responseTo(AttemptMessage request, SocketChannel connection) throws Exception {
        try {
            return perform(request, connection);
        } catch (JobFailureException | JobSleepException e) {
            throw end(steps.failure().orElse(e), connection);
        } catch (IllegalArgumentException | FatalException e) {
            wrongArgument = Optional.of(String.valueOf(e.getMessage()));
            return new AttemptMessage(Kind.MALFORMED, "", String.valueOf(e.getMessage()));
        } catch (ClientException | IllegalStateException e) {
            Optional<RuntimeException> failure = steps.failure();
            if (failure.isPresent()) {
                throw end(failure.get(), connection);
            }
            String code = e instanceof CallException call ? call.code() : CallException.FAILED;
            return new AttemptMessage(Kind.ERROR, code, String.valueOf(e.getMessage()));
        }
    }

    /** Ends the attempt, and holds the script at the line of its request until it is ended. */
    private IOException end(RuntimeException reason, SocketChannel connection) throws IOException {
        verdict.complete(reason);
        steps.finish(/* hasSucceeded= */ false);
        over.complete(true);
        connection.read(ByteBuffer.allocate(1));
        return new IOException("the attempt has ended", reason);
    }

    private AttemptMessage perform(AttemptMessage request, SocketChannel connection) throws Exception {
        return switch (request.kind()) {
            case PROGRESS -> {
                job.progress(request.text());
                yield AttemptMessage.OK;
            }
            case SLEEP -> {
                steps.sleep(request.name(), request.time());
                yield AttemptMessage.OK;
            }
            case STEP -> valueOf(steps.step(request.name(), MessageType.BYTES, () -> outputFrom(connection)));
            case KEEPING_STEP ->
                valueOf(steps.step(
                        request.name(), StepOption.KEEP_FAILURE, MessageType.BYTES, () -> outcomeFrom(connection)));
            case FAIL -> throw JobFailureException.permanent(request.name(), request.text());
            case RETRY_AFTER -> throw JobFailureException.retryAfter(request.time(), request.name(), request.text());
            case EMIT -> {
                steps.emit(MessageType.TEXT, request.value());
                yield AttemptMessage.OK;
            }
            case SPAWN -> flow.spawn(request, connection);
            case JOIN -> flow.join(request, connection);
            case WAIT -> flow.awaitSignal(request, connection);
            case ASK -> flow.ask(request, connection);
            case INSIDE, PIECE, STORE_STEP, OK, NO_VALUE, MALFORMED, ERROR ->
                throw new IllegalArgumentException(request.kind() + " is no request");
        };
    }

    /** Lets the other side run the command of a step, and returns its output. */
    private byte[] outputFrom(SocketChannel connection) throws IOException {
        new AttemptMessage(Kind.NO_VALUE, "", "").writeTo(connection);
        AttemptMessage end = AttemptMessage.readFrom(connection);
        return switch (end.kind()) {
            case STORE_STEP -> end.value();
            case FAIL ->
                throw steps.fail(JobFailureException.permanent(end.name(), end.text())); // its output is too large
            default -> throw new CallException(end.name(), "the command of the step has failed");
        };
    }

    /** Returns the output of a step that keeps its failure. A killed {@code job step} has no outcome that could be kept. */
    private byte[] outcomeFrom(SocketChannel connection) throws InterruptedException {
        try {
            return outputFrom(connection);
        } catch (IOException e) {
            throw new InterruptedException("the command of the step has left: " + e);
        }
    }

    private static AttemptMessage valueOf(CallPart step) {
        return new AttemptMessage(Kind.OK, "", Duration.ZERO, step.bytes());
    }

    @Override
    public void close() throws IOException {
        listener.close();
        Files.deleteIfExists(path());
        Files.deleteIfExists(directory);
    }
}
