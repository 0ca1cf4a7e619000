package io.unibus.node.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.bus.system.AccountTraffic;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ActivityWindowTest {
    private static final long SECOND = 1_000_000_000;

    private final ActivityWindow window = new ActivityWindow(0);

    @Test
    void keepsTheGrowthOfTheLastFifteenMinutes() {
        for (int i = 1; i <= 200; i++) {
            window.add(new ActivityWindow.Reading(SECOND * 5 * i, 3L * i, i, messages(10L * i)));
        }

        List<JsonObject> samples = samplesAt(1_000);
        assertThat(samples)
                .hasSize(180)
                .allSatisfy(
                        sample -> assertThat(List.of("seconds", "requests", "refusals", "messages_in", "connections"))
                                .map(sample::requiredLong)
                                .containsExactly(5L, 3L, 1L, 10L, 2L));
        assertThat(samples.get(0).requiredInstant("time")).isEqualTo(Instant.ofEpochSecond(105));
    }

    @Test
    void silentOrRestartedServerMakesNoPeakAndNothingNegative() {
        List<Optional<AccountTraffic>> readings =
                List.of(messages(100), messages(4), Optional.empty(), messages(900), messages(901));
        for (int i = 0; i < readings.size(); i++) {
            window.add(new ActivityWindow.Reading(SECOND * 5 * (i + 1), 0, 0, readings.get(i)));
        }

        assertThat(samplesAt(25))
                .map(sample -> sample.number("messages_in").map(String::valueOf).orElse("gap"))
                .containsExactly("100", "4", "gap", "gap", "1");
    }

    @Test
    void requestsThatWatchTheNodeCountOnlyWhenRefused() {
        RequestCounter counter = new RequestCounter();
        counter.count("/rooms", 200);
        counter.count("/console/activity", 200);
        counter.count("/status", 403);

        assertThat(counter.requests()).isEqualTo(1);
        assertThat(counter.refusals()).isEqualTo(1);
    }

    @Test
    void denialWithoutAQuorumIsARefusalUnlessTheRequestOnlyWatches() {
        RequestCounter counter = new RequestCounter();
        counter.count("/rooms", 503);
        counter.count("/readyz", 503);
        counter.count("/overview/rooms", 503);

        assertThat(counter.refusals()).isEqualTo(1);
    }

    private static Optional<AccountTraffic> messages(long count) {
        return Optional.of(new AccountTraffic(2, count, count, count, count));
    }

    private List<JsonObject> samplesAt(long second) {
        return JsonObject.parseAnswer(JsonWriter.object(
                        json -> window.writeFields(json, Instant.ofEpochSecond(second), second * SECOND)))
                .objects("samples");
    }
}
