package io.unibus.gateway.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.gateway.json.Json;
import org.junit.jupiter.api.Test;

final class ParamsTest {
    @Test
    void refusalNamesOnlyALimitThatHolds() {
        assertThatThrownBy(() -> Params.count(Json.object().with("attempts", 0), "attempts", Integer.MAX_VALUE))
                .hasMessage("the field attempts must be at least 1");
        assertThatThrownBy(() -> Params.count(Json.object().with("limit", 0), "limit", 50))
                .hasMessage("the field limit must be from 1 to 50");
    }

    @Test
    void hugeZoneIsNotRepeatedWhole() {
        assertThatThrownBy(() -> JobParams.zone(Json.object().with("zone", "x".repeat(1 << 20))))
                .hasMessageContaining("there is no time zone")
                .satisfies(error -> assertThat(error.getMessage()).hasSizeLessThan(300));
    }
}
