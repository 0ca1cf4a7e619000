package io.unibus.gateway.operation;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.RoomSubscription;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.CallStream;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceOffer;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.service.ProgramOffer;
import io.unibus.gateway.service.ServiceSlot;
import io.unibus.gateway.session.HandlerError;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.session.PartBudget;
import io.unibus.gateway.session.PartSink;
import io.unibus.gateway.session.RunningWork;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.Item;
import io.unibus.gateway.view.JsonViews;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** The methods for calls and presence. */
final class CallOperations {
    /** The time after which the calls that a frozen program has made end, as they do with any silent peer. */
    private static final Duration FROZEN_LIMIT = Duration.ofSeconds(30);

    private CallOperations() {}

    private static CallRequest target(OpenRequest request, JsonMap params) {
        CallRequest target = CallRequest.to(params.requiredText("service"))
                .waitingGroup(request.gateway().program().id());
        Optional<Content> body = Content.read(params);
        target = body.isPresent() ? target.bytes(body.get().type(), body.get().bytes()) : target;
        target = Params.duration(params, "timeout_ms").map(target::timeout).orElse(target);
        target = Params.endpoints(params, "workers").map(target::from).orElse(target);
        target = params.text("instance").map(target::instance).orElse(target);
        target = params.bool("wait").map(target::waitForWorker).orElse(target);
        JsonMap headers = params.object("headers").orElse(Json.object());
        for (String name : headers.fields().keySet()) {
            target = target.header(name, headers.requiredText(name));
        }
        return params.bool("idempotent").orElse(false) ? target.idempotent() : target;
    }

    static void request(OpenRequest request, JsonMap params) {
        PartBudget.Share share = request.gateway().limits().parts().newShare();
        CompletableFuture<CallReply> reply = request.room(params).requestAsync(target(request, params), share::growTo);
        request.onCutShort(
                () -> reply.completeExceptionally(new GatewayException("cancelled", "the request has ended")));
        request.answerWith(
                reply,
                whole -> new Content(whole.type(), whole.bytes())
                        .toJson()
                        .with("worker", JsonViews.instance(whole.worker())),
                () -> {
                    var unused = request.session().outlet().written().thenRun(share::release);
                });
    }

    static void call(OpenRequest request, JsonMap params) {
        boolean isTwoWay = params.bool("two_way").orElse(false);
        boolean takesHalfClose = params.bool("half_close").orElse(false);
        if (takesHalfClose && !isTwoWay) {
            throw GatewayException.invalidParams("half_close is for a call with two_way");
        }
        CallRequest target = takesHalfClose ? target(request, params).halfClose() : target(request, params);
        BusRoom room = request.room(params);
        OutgoingCall call = isTwoWay ? room.call(target) : room.stream(target);
        request.onCutShort(call::cancel);
        request.whenFrozenFor(FROZEN_LIMIT, call::cancel); // or it would keep the slot of its worker
        request.sendTo(sinkOf(call));
        request.items().open();
        call.whenReadable(() -> {
            if (!request.isEnded()) {
                request.gateway().threads().execute(() -> passReply(call, request, takesHalfClose));
            }
        });
    }

    private static void passReply(OutgoingCall call, OpenRequest request, boolean takesHalfClose) {
        try (call) {
            if (passParts(call, request)) {
                if (takesHalfClose) {
                    request.items().endItems();
                    call.awaitEnd();
                }
                request.succeed(call.worker()
                        .map(worker -> Json.object().with("worker", JsonViews.instance(worker)))
                        .orElse(Json.object()));
            }
        } catch (RuntimeException | Error e) {
            request.fail(GatewayException.of(e));
        }
    }

    private static PartSink sinkOf(OutgoingCall call) {
        return new PartSink() {
            @Override
            public void send(Content part) {
                call.send(part.type(), part.bytes());
            }

            @Override
            public void finish(Optional<Content> last, Optional<HandlerError> error) {
                last.ifPresent(this::send);
                call.finish();
            }
        };
    }

    /** Passes the other side's parts as fast as the program takes them, and returns whether the stream has outlasted them. */
    private static boolean passParts(CallStream call, OpenRequest stream) {
        try {
            while (!stream.isEnded()) {
                PartBudget.Share share = stream.gateway().limits().parts().newShare();
                OptionalInt length = OptionalInt.empty();
                try {
                    length = passPart(call, stream, share);
                } finally {
                    if (length.isEmpty()) {
                        share.release();
                    }
                }
                if (length.isEmpty()) {
                    break;
                }
                CompletableFuture<?> released =
                        stream.session().outlet().written().thenRun(share::release);
                if (length.getAsInt() > PartBudget.ORDINARY_BYTES) {
                    released.join(); // or its own next part might find no space
                }
            }
            return !stream.isEnded();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw GatewayException.closed();
        }
    }

    /** Passes one part, and returns its length; empty after the last one, or if the stream has ended. */
    private static OptionalInt passPart(CallStream call, OpenRequest stream, PartBudget.Share share)
            throws InterruptedException {
        Optional<Item> item = call.next(share::growTo).map(JsonViews::part);
        return item.isPresent() && stream.items().put(item.get())
                ? OptionalInt.of(item.get().bytes())
                : OptionalInt.empty();
    }

    static void serve(OpenRequest request, JsonMap params) {
        ServiceOffer offer = Params.offer(params);
        boolean confirmsEnd = params.bool("confirms_end").orElse(false);
        BusRoom room = request.roomUntilItEnds(params);
        RunningWork running = request.gateway().calls();
        ProgramOffer<IncomingCall> own = new ProgramOffer<>(
                offer,
                request.gateway().program(),
                (terms, handler) -> room.serve(terms, handler::accept),
                (call, slot) -> running.run(() -> handle(request, call, slot, confirmsEnd)),
                reason -> IncomingStream.refuse(request, reason));
        IncomingStream.offer(
                request,
                () -> running.add(request.gateway().callServices().add(room.id(), /* isQueued= */ false, own)));
    }

    /** Returns false if the program was not told of the call. */
    private static boolean handle(OpenRequest service, IncomingCall call, ServiceSlot slot, boolean confirmsEnd) {
        IncomingStream incoming = new IncomingStream(service, confirmsEnd, call);
        try {
            if (!IncomingStream.announce(service, incoming.stream(), slot, describe(call), 0)) {
                return false;
            }
            incoming.stream().whenFrozenFor(Duration.ZERO, () -> incoming.suspendWhileFrozen(call));
            // Another thread reads, since the program may finish while that waits for a part.
            service.gateway().threads().execute(() -> readParts(call, incoming));
            if (!incoming.awaitAnswer(last -> call.reply(last.type(), last.bytes()))) {
                call.cancel();
            }
        } catch (InterruptedException e) {
            incoming.lost(reasonOfEnd(call));
            incoming.awaitEnd();
            Thread.currentThread().interrupt();
        }
        return true;
    }

    private static JsonMap describe(IncomingCall call) {
        JsonMap fields = Json.object()
                .with("service", call.service())
                .with("caller", JsonViews.instance(call.caller()))
                .with("headers", JsonViews.headers(call.headers()));
        return call.timeLeft()
                .map(left -> fields.with("time_left_ms", left.toMillis()))
                .orElse(fields);
    }

    private static void readParts(IncomingCall call, IncomingStream incoming) {
        try {
            if (passParts(call, incoming.stream())) {
                incoming.stream().items().endItems();
            }
        } catch (CallException e) {
            incoming.lost(e);
        }
    }

    /** Returns why a call is over, which is what sending to it throws. */
    private static CallException reasonOfEnd(IncomingCall call) {
        call.cancel();
        try {
            call.send("");
        } catch (CallException e) {
            return e;
        }
        throw new IllegalStateException("a cancelled call has taken a part");
    }

    static JsonMap present(OpenRequest request, JsonMap params) {
        return Json.object()
                .with("instances", JsonViews.list(request.room(params).present(), JsonViews::instance));
    }

    static void presence(OpenRequest request, JsonMap params) {
        RoomSubscription subscription = request.roomUntilItEnds(params).onPresence(event -> {
            JsonMap value = Json.object()
                    .with("kind", JsonViews.word(event.kind()))
                    .with("instance", JsonViews.instance(event.instance()));
            request.items().offerOrFail(new Item(value, 0));
        });
        request.onEnd(subscription::close);
        request.items().open();
    }
}
