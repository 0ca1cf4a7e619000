package io.unibus.gateway.port.http;

import io.unibus.client.CallException;
import io.unibus.client.call.CallHandler;
import io.unibus.client.call.IncomingCall;
import io.unibus.gateway.forward.ServerUnreachableException;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.port.PortService;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Answers each call with one request to one HTTP server. The creator closes it. */
public final class HttpPortExposure implements CallHandler, AutoCloseable {
    /** The code of a call whose request has not reached the server. */
    static final String UNREACHABLE = "target-unreachable";

    /** Decides what becomes of a request, as {@link ExposedRequest#forward} does. */
    public interface Responder {
        /**
         * Responds to a request.
         *
         * @throws HttpProblem before it has responded, to refuse the request
         */
        void respond(ExposedRequest request) throws IOException, InterruptedException;
    }

    private final TargetServer server;
    private final Responder responder;
    private final Consumer<String> log;
    private final Set<IncomingCall> open = ConcurrentHashMap.newKeySet();

    public HttpPortExposure(TargetServer server, Responder responder, Consumer<String> log) {
        this.server = server;
        this.responder = responder;
        this.log = log;
    }

    @Override
    public void handle(IncomingCall call) throws InterruptedException {
        ExposedRequest request = new ExposedRequest(call, headOf(call), server);
        String caller = PortService.memberOf(call.caller());
        log.accept(caller + " connected");
        open.add(call);
        try {
            responder.respond(request);
        } catch (HttpProblem problem) {
            log.accept(caller + " was refused: " + problem.getMessage());
            request.refuse(problem);
        } catch (ServerUnreachableException e) {
            log.accept(String.valueOf(e.getMessage()));
            throw new CallException(
                    UNREACHABLE,
                    "the server behind `unibus port expose` accepts no connection: start it, or see that command's log");
        } catch (IOException e) {
            if (!call.isCancelled()) {
                log.accept("a request of " + caller + " has failed: " + e.getMessage());
            }
            throw new CallException(
                    "bad-response",
                    "the server behind `unibus port expose` gave no whole HTTP response: see that command's log");
        } finally {
            open.remove(call);
        }
    }

    private static RequestHead headOf(IncomingCall call) {
        try {
            return RequestHead.decode(HeadCodec.nextPart(call));
        } catch (ProtocolException e) {
            throw new CallException("bad-head", e.getMessage() + "; use this port with `unibus port connect`");
        }
    }

    /** Cancels the requests that are under way. */
    @Override
    public void close() {
        open.forEach(IncomingCall::cancel);
    }
}
