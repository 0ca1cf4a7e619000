package io.unibus.gateway.port.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.call.IncomingCall;
import io.unibus.gateway.forward.ForwardResponse;
import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.protocol.frame.MessageType;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** A request that has come through the room, and the ways to respond to it once. */
public final class ExposedRequest {
    private final IncomingCall call;
    private final RequestHead head;
    private final TargetServer server;

    @GuardedBy("this")
    private boolean hasReplied;

    ExposedRequest(IncomingCall call, RequestHead head, TargetServer server) {
        this.call = call;
        this.head = head;
        this.server = server;
    }

    public RequestHead head() {
        return head;
    }

    /** Returns the body. The listener keeps it until the first read, so until then it can still try another instance. */
    public InputStream body() {
        return new FilterInputStream(call.input()) {
            @Override
            public int read() throws IOException {
                askForBody();
                return in.read();
            }

            @Override
            public int read(byte[] bytes, int offset, int most) throws IOException {
                askForBody();
                return in.read(bytes, offset, most);
            }
        };
    }

    /** Sends the empty part, which must not follow the head. A first part never waits for the window. */
    private synchronized void askForBody() {
        if (!hasReplied) {
            hasReplied = true;
            call.send(MessageType.BYTES, new byte[0]);
        }
    }

    /** Sends the request to the server as it is, and its response to the caller. */
    public void forward() throws IOException, InterruptedException {
        try (ForwardResponse response = send(head, body())) {
            relay(response);
        }
    }

    /**
     * Sends a request to the server in the caller's name.
     *
     * @throws HttpProblem when callers may not send it
     */
    public ForwardResponse send(RequestHead request, InputStream body) throws IOException {
        return server.send(request, body, call.caller());
    }

    /** Streams a response of the server to the caller. */
    public void relay(ForwardResponse response) throws IOException, InterruptedException {
        start(server.headOf(response, head));
        BodyPieces.forEach(response.body(), piece -> call.send(MessageType.BYTES, piece));
        if (response.status() < 300 && (head.length() != 0 || head.isWebSocket())) {
            call.finish();
            response.awaitUpload();
        }
    }

    /** Responds in place of the server. */
    public void respond(int status, List<HttpField> fields, byte[] body) {
        start(ResponseHead.of(status, fields, body));
        call.reply(MessageType.BYTES, body);
    }

    void refuse(HttpProblem problem) {
        respond(problem.status(), ResponseHead.of(problem).fields(), problem.document());
    }

    private void start(ResponseHead response) {
        synchronized (this) {
            hasReplied = true;
        }
        call.send(HeadCodec.TYPE, response.encode());
    }
}
