package io.unibus.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.view.GatewayException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OpenRequestTest {
    private final ManualSession manual = new ManualSession();
    private final List<String> said = manual.outlet.said;
    private final OpenRequest request = new OpenRequest(
            manual.session,
            Json.of(1),
            OpenRequest.Origin.REQUEST,
            OpenRequest.Kind.STREAM,
            Runnable::run,
            () -> said.add("released"));

    @Test
    void endsOnceAndFreesItsPlaceBeforeTheAnswer() {
        request.onEnd(() -> said.add("cleaned"));
        request.onCutShort(() -> said.add("cut"));
        request.succeed(Json.object());
        request.cancel();
        request.codeReturned();
        assertThat(said).containsExactly("released", "cleaned", "1 result");
    }

    @Test
    void failureReachesSendersAndLateActions() {
        request.onCutShort(() -> said.add("cut"));
        request.fail(GatewayException.closed());
        request.onEnd(() -> said.add("late"));
        assertThat(said).containsExactly("released", "cut", "1 closed", "late");
        assertThatThrownBy(request::awaitSink).hasCauseInstanceOf(GatewayException.class);
    }
}
