package io.unibus.client.internal.queue.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.queue.metrics.AttemptMeter.Outcome;
import org.junit.jupiter.api.Test;

final class AttemptMeterTest {
    private final AttemptMeter meter = new AttemptMeter();

    @Test
    void bucketsAreCumulativeAndIncludeTheirBound() {
        meter.waited("mail", 100);
        meter.waited("mail", -5);
        meter.waited("mail", 200_000_000);

        assertThat(meter.textFor("q").lines())
                .contains(
                        "unibus_worker_wait_seconds_bucket{room=\"q\",service=\"mail\",le=\"0.025\"} 1",
                        "unibus_worker_wait_seconds_bucket{room=\"q\",service=\"mail\",le=\"0.1\"} 2",
                        "unibus_worker_wait_seconds_bucket{room=\"q\",service=\"mail\",le=\"86400\"} 2",
                        "unibus_worker_wait_seconds_bucket{room=\"q\",service=\"mail\",le=\"+Inf\"} 3",
                        "unibus_worker_wait_seconds_sum{room=\"q\",service=\"mail\"} 200000.1",
                        "unibus_worker_wait_seconds_count{room=\"q\",service=\"mail\"} 3");
    }

    @Test
    void codesAndServicesBeyondTheirBoundsShareALabel() {
        for (int i = 0; i < 100; i++) {
            meter.ended("mail", Outcome.FAILED, "order-" + i, 1);
        }
        for (int i = 0; i < 1_500; i++) {
            meter.ended("service-" + i, Outcome.DONE, "", 1);
        }

        assertThat(meter.textFor("q").lines())
                .contains(
                        "unibus_worker_attempts_total{room=\"q\",service=\"mail\",outcome=\"failed\",code=\"(other)\"} 81",
                        "unibus_worker_attempts_total{room=\"q\",service=\"(other)\",outcome=\"done\",code=\"\"} 501");
    }

    @Test
    void aLabelCannotEndItsLine() {
        meter.offered("a\"} 1\n\\");

        assertThat(meter.textFor("q")).contains("service=\"a\\\"} 1\\n\\\\\",outcome");
    }
}
