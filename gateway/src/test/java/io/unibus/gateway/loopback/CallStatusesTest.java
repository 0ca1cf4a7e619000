package io.unibus.gateway.loopback;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CallStatusesTest {
    @ParameterizedTest
    @CsvSource({
        "not-allowed,     403, 403, 403",
        "removed,         403, 502, 403",
        "no-worker,       503, 503, 503",
        "busy,            503, 503, 503",
        "unknown-service, 404, 503, 503",
        "deadline,        504, 504, 504",
        "peer-lost,       502, 504, 504",
        "expired,         504, 502, 502",
        "cancelled,       409, 502, 502",
        "ended,           409, 502, 502",
        "too-large,       413, 502, 502",
        "failed,          502, 502, 502",
        "unknown-call,    502, 502, 502",
        "abandoned,       502, 502, 502",
        "made-up,         502, 502, 502"
    })
    void releasedStatusesStay(String code, int gateway, int port, int relay) {
        assertThat(List.of(CallStatuses.GATEWAY, CallStatuses.PORT, CallStatuses.MCP_RELAY))
                .map(statuses -> statuses.of(code))
                .containsExactly(gateway, port, relay);
    }
}
