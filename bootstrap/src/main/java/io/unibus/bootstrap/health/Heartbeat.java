package io.unibus.bootstrap.health;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state that a node publishes about itself every second.
 *
 * @param name the name of the node, which should be unique in the cluster
 * @param instance a random id of the node's process
 * @param replicas the number of replicas that it wants the buckets to have
 * @param time the time on its clock
 * @param http the URL of its control plane
 * @param nats the URL at which peers connect to its bus; empty for a version that does not report it
 * @param otherNats further URLs of its bus
 * @param serverId the id of its nats-server; empty while unknown
 * @param busAuth how it verifies callers: {@code off}, {@code soft} or {@code enforce}
 * @param recordLevel the level of records that it reads; see {@link RecordGate}
 * @param clusterLevel the level that it last knew all nodes to read; 0 for a version that does not report it
 */
public record Heartbeat(
        String name,
        String instance,
        String version,
        int replicas,
        Instant time,
        String http,
        String nats,
        List<String> otherNats,
        String serverId,
        String busAuth,
        Instant startedAt,
        int recordLevel,
        int clusterLevel) {

    /** Returns whether the node cannot read all that this release writes without asking a {@link RecordGate}. */
    boolean isTooOld() {
        return recordLevel < RecordKind.LEAST_LEVEL;
    }

    byte[] toJson() {
        return JsonWriter.object(json -> {
            json.field("name", name);
            json.field("instance", instance);
            json.field("version", version);
            json.field("replicas", replicas);
            json.field("time", time);
            json.field("http", http);
            json.field("nats", nats);
            json.strings("other_nats", otherNats);
            json.field("server_id", serverId);
            json.field("bus_auth", busAuth);
            json.field("started_at", startedAt);
            json.field("record_level", recordLevel);
            json.field("cluster_level", clusterLevel);
        });
    }

    /** Parses a heartbeat. Returns empty if it is not valid. Ignores unknown fields, which other versions may add. */
    static Optional<Heartbeat> parse(byte[] json) {
        try {
            JsonObject object = JsonObject.parse(json);
            return Optional.of(new Heartbeat(
                    object.requiredString("name"),
                    object.requiredString("instance"),
                    object.requiredString("version"),
                    Math.toIntExact(object.requiredLong("replicas")),
                    object.requiredInstant("time"),
                    object.requiredString("http"),
                    object.string("nats").orElse(""),
                    object.strings("other_nats"),
                    object.requiredString("server_id"),
                    object.string("bus_auth").orElse("off"),
                    object.requiredInstant("started_at"),
                    object.number("record_level").map(Math::toIntExact).orElse(RecordKind.FIRST_LEVEL),
                    object.number("cluster_level").map(Math::toIntExact).orElse(0)));
        } catch (MalformedException | ArithmeticException e) {
            return Optional.empty();
        }
    }
}
