package io.unibus.cli.call;

import io.unibus.cli.call.AttemptMessage.Kind;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.call.CallPart;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobSleepException;
import io.unibus.gateway.thread.DaemonThreads;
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
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix socket through which a command reaches its attempt at a job, as with {@code unibus job step}. It lies in a directory
 * that only this user can enter. Each connection carries one request. Closed by whoever opened it.
 */
public final class AttemptSocket implements Closeable {
    /** The variable that tells a command the socket's path. */
    public static final String VARIABLE = "JOB_SOCKET";

    private static final Logger log = LoggerFactory.getLogger(AttemptSocket.class);
    private static final AttemptMessage OK = new AttemptMessage(Kind.OK, "", "");

    private final IncomingJob job;
    private final Path directory;
    private final ServerSocketChannel listener;
    private final CompletableFuture<RuntimeException> verdict = new CompletableFuture<>();

    private AttemptSocket(IncomingJob job, Path directory, ServerSocketChannel listener) {
        this.job = job;
        this.directory = directory;
        this.listener = listener;
    }

    static AttemptSocket open(IncomingJob job) throws IOException {
        AttemptSocket socket = new AttemptSocket(
                job, OutputPipe.createPrivateDirectory(), ServerSocketChannel.open(StandardProtocolFamily.UNIX));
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

    /** Returns what the handler must throw, once the command has asked to fail or to sleep. Its processes must then be ended. */
    CompletableFuture<RuntimeException> verdict() {
        return verdict;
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
            try {
                responseTo(AttemptMessage.readFrom(connection)).writeTo(connection);
            } catch (JobFailureException | JobSleepException e) {
                verdict.complete(e);
                connection.read(ByteBuffer.allocate(1)); // holds the script at this line until it is ended
            }
        } catch (IOException e) {
            log.debug("a command has left its request", e);
        }
    }

    private AttemptMessage responseTo(AttemptMessage request) {
        try {
            return perform(request);
        } catch (IllegalArgumentException e) {
            return new AttemptMessage(Kind.MALFORMED, "", String.valueOf(e.getMessage()));
        } catch (ClientException | IllegalStateException e) {
            String code = e instanceof CallException call ? call.code() : CallException.FAILED;
            return new AttemptMessage(Kind.ERROR, code, String.valueOf(e.getMessage()));
        }
    }

    private AttemptMessage perform(AttemptMessage request) {
        return switch (request.kind()) {
            case PROGRESS -> {
                job.progress(request.text());
                yield OK;
            }
            case SLEEP -> {
                job.sleep(request.name(), request.time());
                yield OK;
            }
            case FIND_STEP ->
                job.findStep(request.name())
                        .map(AttemptSocket::valueOf)
                        .orElseGet(() -> new AttemptMessage(Kind.NO_VALUE, "", ""));
            case STORE_STEP -> valueOf(job.storeStep(request.name(), MessageType.BYTES, request.value()));
            case FAIL -> throw JobFailureException.permanent(request.name(), request.text());
            case RETRY_AFTER -> throw JobFailureException.retryAfter(request.time(), request.name(), request.text());
            case OK, NO_VALUE, MALFORMED, ERROR ->
                throw new IllegalArgumentException(request.kind() + " is no request");
        };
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
