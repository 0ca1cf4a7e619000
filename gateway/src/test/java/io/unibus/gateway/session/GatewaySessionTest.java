package io.unibus.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.gateway.json.Json;
import org.junit.jupiter.api.Test;

final class GatewaySessionTest {
    private final ManualSession manual = new ManualSession();

    @Test
    void streamsOfARoomKeepTheirQueueWhileSharedStateChanges() {
        manual.request(1, 0);
        manual.session.gateway().program().setFrozen(true);
        manual.request(2, 0);
        manual.runTasks();
        assertThat(manual.begun).extracting(OpenRequest::id).containsExactly(Json.of(1), Json.of(2));
    }

    @Test
    void idIsTakenUntilItsRequestEnds() {
        manual.request(1, 0);
        manual.request(1, 0);
        manual.runTasks();
        manual.begun.get(0).succeed(Json.object());
        manual.request(1, 0);
        assertThat(manual.outlet.said).containsExactly("1 invalid-request", "1 result");
    }

    @Test
    void cancelledRequestNeverRunsButCountsWhileItIsQueued() {
        manual.request(1, (int) GatewayLimits.REQUEST_BYTES);
        manual.session.notify("cancel", Json.object().with("stream", 1), 0);
        manual.request(2, 1);
        manual.runTasks();
        manual.request(3, 1);
        assertThat(manual.begun).isEmpty();
        assertThat(manual.outlet.said).containsExactly("1 cancelled", "2 overloaded");
    }

    @Test
    void streamWithoutAnIdDoesNotBegin() {
        manual.session.notify("stream", Json.object().with("room", "team"), 0);
        manual.runTasks();
        assertThat(manual.begun).isEmpty();
    }

    @Test
    void closingEndsOpenAndLaterRequests() {
        manual.request(1, 0);
        manual.session.close();
        manual.request(2, 0);
        assertThat(manual.outlet.said).containsExactly("1 closed", "2 closed");
    }
}
