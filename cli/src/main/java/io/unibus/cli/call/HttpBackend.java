package io.unibus.cli.call;

import io.unibus.client.CallException;
import io.unibus.gateway.forward.ForwardResponse;
import io.unibus.gateway.forward.HttpForwarder;
import io.unibus.gateway.forward.HttpTarget;
import io.unibus.gateway.forward.ReplyTypes;
import io.unibus.gateway.forward.ServerUnreachableException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;

/** Sends one request to one HTTP server for each task, and streams the response back. */
final class HttpBackend implements ServiceBackend {
    static final String BAD_REQUEST = "bad-request";

    private static final int PIECE_BYTES = 64 << 10;

    private final HttpTarget target;
    private final HttpForwarder forwarder;

    HttpBackend(HttpTarget target) {
        this.target = target;
        this.forwarder = new HttpForwarder(target);
    }

    @Override
    public void run(ServiceTask task, ReplyOutput reply) throws IOException, InterruptedException {
        try (ForwardResponse response = forwarder.send(TaskRequests.of(task, target))) {
            int status = response.status();
            boolean isSuccess = status / 100 == 2;
            if (!isSuccess && task.job().isPresent()) {
                throw HttpFailures.inQueue(
                        status, response.field("Retry-After"), Clock.systemUTC().instant());
            }
            reply.setType(ReplyTypes.of(status, response.field("Content-Type")));
            copy(response.body(), reply);
            if (!isSuccess) {
                throw HttpFailures.of(status);
            }
            response.awaitUpload();
        } catch (ServerUnreachableException e) {
            throw new BackendDownException("the worker cannot reach its server", e);
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (e.getCause() instanceof CallException) {
                throw e;
            }
            CallException failure =
                    new CallException(CallException.FAILED, "the worker has no whole response from its server");
            failure.initCause(e);
            throw failure;
        }
    }

    private static void copy(InputStream body, ReplyOutput reply) throws IOException {
        byte[] piece = new byte[PIECE_BYTES];
        for (int length = body.read(piece); length >= 0; length = body.read(piece)) {
            reply.write(piece, 0, length);
        }
    }
}
