package io.unibus.mcp.stdio;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.JsonRpc;
import io.unibus.gateway.json.LineStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class SessionSetupTest {
    private static final JsonMap RESOURCE = Json.object().with("uri", "note:a");

    private final SessionSetup setup = new SessionSetup();

    @Test
    void acceptedSubscriptionLastsUntilTheNextHandshake() throws Exception {
        request(1, "resources/subscribe");
        assertThat(setup.resourceUpdates()).isEmpty();
        accept(1);
        assertThat(setup.resourceUpdates())
                .containsExactly(
                        JsonRpc.notification("notifications/resources/updated").with("params", RESOURCE));
        request(2, "initialize");
        assertThat(setup.resourceUpdates()).isEmpty();
    }

    @Test
    void lateAcceptanceDoesNotUndoAnUnsubscription() throws Exception {
        request(1, "resources/subscribe");
        request(2, "resources/unsubscribe");
        accept(1);
        assertThat(setup.resourceUpdates()).isEmpty();
    }

    @Test
    void refusedOrForgottenSubscriptionIsNotKept() throws Exception {
        request(1, "resources/subscribe");
        setup.fromServer(line(RpcLine.error(Json.of(1), "failed", "no")));
        request(2, "resources/subscribe");
        setup.forget(Json.of(2));
        accept(2);
        assertThat(setup.resourceUpdates()).isEmpty();
    }

    private void request(int id, String method) throws IOException {
        setup.fromClient(line(JsonRpc.notification(method)
                .with("id", id)
                .with("params", RESOURCE)
                .toBytes()));
    }

    private void accept(int id) throws IOException {
        setup.fromServer(line(JsonRpc.result(Json.of(id), Json.object()).toBytes()));
    }

    private static RpcLine line(byte[] bytes) throws IOException {
        LineStream lines = new LineStream(new ByteArrayInputStream(bytes));
        assertThat(lines.nextLine()).isTrue();
        return RpcLine.read(lines);
    }
}
