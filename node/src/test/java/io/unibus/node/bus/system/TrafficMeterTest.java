package io.unibus.node.bus.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TrafficMeterTest {
    @Test
    void trafficOfTheNodeIsLeftOutAlsoAfterItReconnects() {
        TrafficMeter meter = new TrafficMeter();
        assertThat(meter.add(traffic(3, 30), traffic(1, 10))).isEqualTo(traffic(2, 20));
        assertThat(meter.add(traffic(3, 30), traffic(1, 11))).isEqualTo(traffic(2, 20));
        assertThat(meter.add(traffic(3, 37), traffic(1, 2))).isEqualTo(traffic(2, 25));
    }

    private static AccountTraffic traffic(long connections, long frames) {
        return new AccountTraffic(connections, frames, 2 * frames, 10 * frames, 20 * frames);
    }
}
