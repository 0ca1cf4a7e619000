package io.unibus.gateway.port.http;

import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.call.OutgoingCall;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.port.PortService;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request at a listener. The thread of the connection reads from the client, while a second thread makes the call and responds. */
final class ListenerExchange {
    /** Gives a client time to take the bytes that came before the failure of its call. */
    private static final Executor AFTER_LAST_BYTES =
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    private final ClientSocket client;
    private final ClientRequest request;
    private final Consumer<String> log;
    private final RequestUpload upload = new RequestUpload();

    /** Completes when the status is known, and says whether the connection has become a WebSocket. */
    private final CompletableFuture<Boolean> switched = new CompletableFuture<>();

    /** Completes when the second thread is done, or the client has gone. */
    private final CompletableFuture<@Nullable Void> over = new CompletableFuture<>();

    ListenerExchange(ClientSocket client, ClientRequest request, Consumer<String> log) {
        this.client = client;
        this.request = request;
        this.log = log;
    }

    /** Carries the request and its response, and returns whether the client has begun a further request. */
    boolean carry(RequestHead head, RequestRouter router, Executor threads) throws IOException {
        if (request.expectsContinue()) {
            client.sendContinue();
        }
        threads.execute(() -> respond(head, router));
        try {
            return read();
        } finally {
            over.complete(null);
        }
    }

    private boolean read() throws IOException {
        if (request.length() != 0) {
            send(client.body(request));
        }
        boolean hasMore = client.awaitInput();
        if (!hasMore && !switched.getNow(false) && !client.isAnswered()) {
            return false;
        }
        if (switched.join()) {
            send(client.rest());
        }
        over.join();
        if (!request.isPersistent()) {
            client.drain();
        }
        return hasMore && request.isPersistent() && !switched.join();
    }

    private void send(InputStream body) throws IOException {
        BodyPieces.forEach(body, upload::add);
        upload.finish();
    }

    private void respond(RequestHead head, RequestRouter router) {
        boolean isInOrder = false;
        try {
            relayOrRefuse(head, router);
            isInOrder = true;
        } catch (IOException e) {
            tell("was reset: " + e.getMessage());
        } finally {
            if (isInOrder) {
                client.becomeIdle();
            } else {
                client.close();
            }
            upload.end();
            switched.complete(false);
            over.complete(null);
        }
    }

    private void relayOrRefuse(RequestHead head, RequestRouter router) throws IOException {
        RequestRouter.Taken taken;
        ResponseHead response;
        try {
            taken = router.open(head, over);
            upload.start(taken.call);
            response = awaitHead(taken);
        } catch (ClientException e) {
            refuse(RoomProblems.of(e));
            return;
        } catch (HttpProblem problem) {
            refuse(problem);
            return;
        }
        taken.call.worker().ifPresent(worker -> tell("connected to " + PortService.memberOf(worker)));
        relay(response, taken.call);
    }

    private ResponseHead awaitHead(RequestRouter.Taken taken) {
        try {
            ResponseHead head = taken.awaitHead();
            if (head.isSwitch() && !request.isWebSocket()) {
                throw new ProtocolException("the server has switched protocols without being asked");
            }
            return head;
        } catch (ProtocolException e) {
            throw new CallException("bad-head", String.valueOf(e.getMessage()));
        }
    }

    private void relay(ResponseHead head, OutgoingCall call) throws IOException {
        switched.complete(head.isSwitch());
        call.whenFailed(failure -> AFTER_LAST_BYTES.execute(() -> {
            if (!over.isDone()) {
                client.close();
            }
        }));
        client.respond(request, head, call.input());
        try {
            call.awaitEnd();
        } catch (ClientException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void refuse(HttpProblem problem) throws IOException {
        tell("got " + problem.status() + ": " + problem.getMessage());
        client.respond(request, ResponseHead.of(problem), new ByteArrayInputStream(problem.document()));
    }

    private void tell(String event) {
        if (!over.isDone()) {
            log.accept(client + " " + event);
        }
    }
}
