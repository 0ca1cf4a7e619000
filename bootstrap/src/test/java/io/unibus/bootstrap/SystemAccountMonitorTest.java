package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.store.nats.ServerJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemAccountMonitorTest {
    private static ServerJson parse(String json) throws IOException {
        return ServerJson.parse(json.getBytes(StandardCharsets.UTF_8));
    }

    private static ServerJson answer(String name, String leader) throws IOException {
        return parse("{\"server\":{\"name\":\"" + name + "\"},\"data\":{\"meta_cluster\":{\"leader\":\""
                + leader + "\",\"cluster_size\":3"
                + (name.equals(leader) ? ",\"replicas\":[{\"name\":\"n2\"},{\"name\":\"n4\"}]" : "") + "}}}");
    }

    @Test
    void newRouteDoesNotCountAsFast() throws IOException {
        ServerJson routes = parse("""
                {"routes": [
                  {"remote_name": "new", "uptime": "0s"},
                  {"remote_name": "slow", "uptime": "1s", "rtt": "600ms"},
                  {"remote_name": "fast", "uptime": "1m2s", "rtt": "1ms"}]}""");

        assertThat(SystemAccountMonitor.timesOf(routes)).containsOnlyKeys("slow", "fast");
    }

    @Test
    void answersAreCompleteWithThatOfTheLeader() throws IOException {
        ServerJson leader = answer("n1", "n1");
        ServerJson follower = answer("n2", "n1");
        ServerJson removed = answer("n3", "");
        ServerJson replacement = answer("n4", "n1");
        assertThat(SystemAccountMonitor.isComplete(List.of())).isFalse();
        assertThat(SystemAccountMonitor.isComplete(List.of(leader, follower))).isFalse();
        assertThat(SystemAccountMonitor.isComplete(List.of(removed, follower, replacement)))
                .isFalse();
        assertThat(SystemAccountMonitor.isComplete(List.of(removed, follower, leader)))
                .isFalse();
        assertThat(SystemAccountMonitor.isComplete(List.of(removed, follower, replacement, leader)))
                .isTrue();
    }

    @Test
    void serverAloneIsComplete() throws IOException {
        ServerJson alone = parse("{\"server\":{\"name\":\"n1\"},\"data\":{}}");
        assertThat(SystemAccountMonitor.isComplete(List.of(alone))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1s, 200µs, false", "2s, 200µs, true", "4s, 600ms, false", "5s, 600ms, true", "1m2s, 20s, true"})
    void routeLastsFromTheEndOfItsHandshakes(String uptime, String roundTrip, boolean isLasting) throws IOException {
        ServerJson route = parse("{\"uptime\":\"" + uptime + "\",\"rtt\":\"" + roundTrip + "\"}");

        assertThat(SystemAccountMonitor.isLasting(route)).isEqualTo(isLasting);
    }
}
