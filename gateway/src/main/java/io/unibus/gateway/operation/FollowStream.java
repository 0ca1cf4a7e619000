package io.unibus.gateway.operation;

import io.unibus.client.CallException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.Item;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Passes what a blocking source gives to a stream, no faster than the program takes it. */
final class FollowStream {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private FollowStream() {}

    /**
     * Runs until the source or the request has ended.
     *
     * @param next returns empty at the source's end, and throws {@code deadline} after the given time
     * @param close ends the source, and a wait for it
     */
    static void pass(OpenRequest request, Function<Duration, Optional<Item>> next, Runnable close) {
        request.onEnd(close);
        request.items().open();
        while (!request.isEnded()) {
            try {
                Optional<Item> item = next.apply(WAIT);
                if (item.isEmpty() || !request.items().put(item.get())) {
                    request.succeed(Json.object());
                }
            } catch (CallException e) {
                if (!e.code().equals(CallException.DEADLINE)) {
                    throw e;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw GatewayException.closed();
            }
        }
    }
}
