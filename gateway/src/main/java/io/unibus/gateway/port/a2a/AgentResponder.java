package io.unibus.gateway.port.a2a;

import io.unibus.gateway.forward.ForwardResponse;
import io.unibus.gateway.port.http.ExposedRequest;
import io.unibus.gateway.port.http.HttpPortExposure;
import io.unibus.gateway.port.http.RequestHead;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Passes requests on to an agent, except that it rewrites cards and refuses push notifications. Thread-safe. */
public final class AgentResponder implements HttpPortExposure.Responder {
    private static final int MAX_HELD_BYTES = 64 << 20;

    private final AgentCards cards;
    private final Semaphore budget = new Semaphore(MAX_HELD_BYTES);

    public AgentResponder(AgentCards cards) {
        this.cards = cards;
    }

    @Override
    public void respond(ExposedRequest request) throws IOException, InterruptedException {
        RequestHead sent = request.head();
        try (HeldBody body = new HeldBody(budget)) {
            if (sent.length() != 0) {
                body.fill(request.body());
            }
            // A WebSocket would carry requests that nobody has inspected.
            RequestHead head = new RequestHead(
                    sent.method(), sent.target(), sent.fields(), body.available(), false, sent.origin());
            AgentRequest asked = AgentRequest.inspect(head, body.preview());
            Optional<AgentRefusal> refusal = AgentRefusal.of(head, asked);
            if (refusal.isPresent()) {
                refusal.get().send(request, asked.rpcId());
            } else if (asked.asksForCard()) {
                cards.respond(request, head, body, asked.rpcId().isPresent());
            } else {
                try (ForwardResponse response = request.send(head, body)) {
                    request.relay(response);
                }
            }
        }
    }
}
