package io.unibus.gateway.chat;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventJournalTest {
    private final EventJournal journal = new EventJournal(InstantSource.fixed(Instant.EPOCH));
    private final List<String> seen = new ArrayList<>();

    private void add(String kind) {
        JsonMap event = Json.object().with("kind", kind).with("room_id", "r");
        journal.add(event);
    }

    @Test
    void floodOfRefusedFramesHidesNeitherAnAlarmNorALostConnection() {
        List.of("connected", "room-joined", "room-broken", "disconnected").forEach(this::add);
        for (int i = 0; i < 2 * EventJournal.MAX_EVENTS; i++) {
            add("refused");
        }

        Runnable unwatch = journal.watch(event -> seen.add(event.requiredText("kind")));
        add("connected");
        unwatch.run();
        add("loss");

        assertThat(seen)
                .hasSize(3 + EventJournal.MAX_EVENTS + 1)
                .startsWith("room-joined", "room-broken", "disconnected", "refused")
                .endsWith("refused", "connected");
    }
}
