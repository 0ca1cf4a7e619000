package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.CallRequest;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Calls of each peer to the next one, which answers in parts. A call may fail, but no call runs twice, a reply is complete,
 * and an error says truthfully whether the handler ran.
 */
final class CallTraffic implements PeerTraffic {
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private final List<BusRoom> rooms;
    private final Map<String, Integer> runs = new ConcurrentHashMap<>();
    private final Map<String, CallException.Ran> ends = new ConcurrentHashMap<>();

    private CallTraffic(List<BusRoom> rooms) {
        this.rooms = rooms;
    }

    static CallTraffic in(List<BusRoom> rooms) {
        CallTraffic traffic = new CallTraffic(rooms);
        for (int peer = 0; peer < rooms.size(); peer++) {
            rooms.get(peer).serve("spell-" + peer, call -> {
                traffic.runs.merge(call.text(), 1, Integer::sum);
                call.text().chars().mapToObj(Character::toString).forEach(call::send);
            });
        }
        return traffic;
    }

    @Override
    public void attempt(int peer, String text) {
        CallRequest request =
                CallRequest.to("spell-" + (peer + 1) % rooms.size()).text(text).timeout(DEADLINE);
        try {
            assertThat(rooms.get(peer).request(request).text()).isEqualTo(text);
            ends.put(text, CallException.Ran.YES);
        } catch (CallException e) {
            ends.put(text, e.ran());
            throw new SetbackException("call " + text, e);
        }
    }

    @Override
    public String judge(UnibusClient latecomer) {
        Map<CallException.Ran, Integer> counts = new EnumMap<>(CallException.Ran.class);
        ends.forEach((text, ran) -> {
            assertThat(runs.getOrDefault(text, 0))
                    .as("the runs of call %s, whose caller was told %s", text, ran)
                    .isBetween(ran == CallException.Ran.YES ? 1 : 0, ran == CallException.Ran.NO ? 0 : 1);
            counts.merge(ran, 1, Integer::sum);
        });
        return "calls that ran " + counts;
    }
}
