package io.unibus.gateway.operation;

import io.unibus.client.CallException;
import io.unibus.client.call.IncomingCall;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.service.ProgramState;
import io.unibus.gateway.service.ServiceSlot;
import io.unibus.gateway.session.HandlerError;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.session.PartSink;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.Item;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An incoming call, between the client's handler, which waits here, and the program that answers. Thread-safe. */
final class IncomingStream {
    private record Answer(Optional<Content> last, Optional<CallException> error) {}

    private final OpenRequest stream;
    private final boolean confirmsEnd;

    /** The reason why the call has ended before the program's answer. */
    private final AtomicReference<@Nullable CallException> loss = new AtomicReference<>();

    /** The program's answer; empty if the stream has ended without one. */
    private final CompletableFuture<Optional<Answer>> answer = new CompletableFuture<>();

    /**
     * @param service the request of {@code serve}
     * @param confirmsEnd whether the program reports the end of a cancelled handler
     */
    IncomingStream(OpenRequest service, boolean confirmsEnd, IncomingCall call) {
        this.confirmsEnd = confirmsEnd;
        this.stream = service.session().incoming(new PartSink() {
            @Override
            public void send(Content part) {
                try {
                    call.send(part.type(), part.bytes());
                } catch (IllegalStateException e) {
                    throw new GatewayException("invalid-request", "the reply is finished, so no part can follow");
                }
            }

            @Override
            public void halfClose(Optional<Content> last) {
                last.ifPresent(this::send);
                call.finish();
            }

            @Override
            public void finish(Optional<Content> last, Optional<HandlerError> error) {
                answered(new Answer(last, error.map(HandlerError::forCall)));
            }
        });
        stream.onCutShort(() -> answer.complete(Optional.empty()));
    }

    /** Offers a service until its request ends, with an action that returns the withdrawal. */
    static void offer(OpenRequest request, Supplier<Runnable> add) {
        try {
            request.onEnd(add.get());
            request.onEnd(request.gateway().program().watch(request.items()::pump));
            request.items().openWithoutAcks();
        } catch (IllegalStateException e) {
            refuse(request, e);
        }
    }

    static void refuse(OpenRequest offer, RuntimeException reason) {
        offer.abort(
                reason instanceof IllegalStateException
                        ? new GatewayException("conflict", String.valueOf(reason.getMessage()))
                        : GatewayException.of(reason));
    }

    private void answered(Answer given) {
        answer.complete(Optional.of(given));
        stream.succeed(Json.object());
    }

    OpenRequest stream() {
        return stream;
    }

    /** Tells the program of an incoming call or job, and returns false if the offer has ended first, or the program is frozen. */
    static boolean announce(OpenRequest service, OpenRequest stream, ServiceSlot slot, JsonMap fields, int bytes)
            throws InterruptedException {

        boolean isTold = false;
        try {
            isTold = !stream.isEnded()
                    && service.items()
                            .put(
                                    new Item(
                                            Json.object()
                                                    .with("stream", stream.id())
                                                    .withAll(fields),
                                            bytes),
                                    service.gateway().program()::isFrozen);
        } finally {
            if (isTold) {
                stream.items().openSilently();
            } else {
                if (service.isEnded() || stream.isEnded()) {
                    slot.withdraw();
                }
                stream.cancel();
            }
        }
        return isTold;
    }

    /**
     * Waits for the program's answer, and returns false if there is none.
     *
     * @param reply takes the last part
     * @throws CallException the program's error
     * @throws InterruptedException when the call has ended
     */
    boolean awaitAnswer(Consumer<Content> reply) throws InterruptedException {
        Optional<Answer> given;
        try {
            given = answer.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        CallException reason = loss.get();
        if (reason != null) {
            throw reason;
        }
        given.flatMap(Answer::error).ifPresent(error -> {
            throw error;
        });
        given.flatMap(Answer::last).ifPresent(reply);
        return given.isPresent();
    }

    /** Tells the program that the call is over. The stream stays open if the program will confirm its handler's end. */
    void lost(CallException reason) {
        if (stream.isEnded() || !loss.compareAndSet(null, reason)) {
            return;
        }
        if (confirmsEnd) {
            stream.items().close();
            stream.session().outlet().cancelled(stream.id(), GatewayException.of(reason));
        } else {
            stream.abort(GatewayException.of(reason));
        }
    }

    /** Suspends the call now, and whenever the program is frozen again. Its caller decides whether to wait or to repeat it. */
    void suspendWhileFrozen(IncomingCall call) {
        ProgramState program = stream.gateway().program();
        call.setSuspended(true);
        stream.onEnd(program.watch(() -> call.setSuspended(program.isFrozen())));
        stream.onEnd(() -> call.setSuspended(false));
    }

    /** Keeps the slot of a lost call until its stream ends, which it does at the latest with the session. */
    void awaitEnd() {
        answer.join();
    }
}
