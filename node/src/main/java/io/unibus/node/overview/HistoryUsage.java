package io.unibus.node.overview;

import io.unibus.protocol.JsonWriter;
import java.util.Optional;

/**
 * The size of a room's history, and the numbers of its replicas.
 *
 * @param bytes the size of one replica
 * @param replicas how many it should have
 */
public record HistoryUsage(long messages, long bytes, int replicas, long currentReplicas, Optional<String> leader) {
    public void writeFields(JsonWriter json) {
        json.field("messages", messages);
        json.field("bytes", bytes);
        json.field("replicas", replicas);
        json.field("current_replicas", currentReplicas);
        leader.ifPresent(name -> json.field("leader", name));
    }
}
