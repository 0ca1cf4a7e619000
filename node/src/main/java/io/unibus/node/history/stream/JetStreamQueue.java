package io.unibus.node.history.stream;

import io.nats.client.api.StreamConfiguration;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The streams of one queue in JetStream. */
final class JetStreamQueue implements QueueStream {
    private final KeyedStream values;
    private final String log;
    private final String name;

    /** @param limit returns the time limit for the next operation */
    JetStreamQueue(StreamRequests requests, RoomId room, Supplier<Duration> limit) {
        this.log = BusSubjects.historyStream(room);
        this.name = StreamNames.ofQueue(room);
        this.values = new KeyedStream(requests, name, prefixOf(room), limit);
    }

    private static String prefixOf(RoomId room) {
        return "_Q." + room.value() + ".";
    }

    /** Returns the configuration of the second stream. */
    static StreamConfiguration configuration(RoomId room, int replicas) {
        return KeyedStream.configuration(StreamNames.ofQueue(room), prefixOf(room), replicas);
    }

    @Override
    public Optional<Map<String, HistoryRecord>> get(List<String> keys, Freshness freshness) {
        return values.get(keys, freshness);
    }

    @Override
    public void put(Map<String, byte[]> entries) {
        values.put(entries);
    }

    @Override
    public boolean replace(long revision, QueueCatalog catalog) {
        return values.replace(QueueKeys.CATALOG, revision, catalog.encode());
    }

    @Override
    public long list(String filter, Consumer<String> keys) {
        return values.list(filter, Freshness.ANY, keys);
    }

    @Override
    public void purge(Collection<String> filters, long through) {
        values.purge(filters, through);
    }

    @Override
    public long bytes() {
        return bytesOf(values.infoOf(name));
    }

    @Override
    public LogState log() {
        JsonValue info = values.infoOf(log);
        return new LogState(LeaderAnswer.rangeOf(info), bytesOf(info));
    }

    @Override
    public void purgeLog(long through) {
        if (through > 0) { // the server takes the sequence 1 for "all"
            var unused = values.ask(
                    "$JS.API.STREAM.PURGE." + log, JsonWriter.object(json -> json.field("seq", through + 1)));
        }
    }

    private static long bytesOf(JsonValue info) {
        return JsonValueUtils.readLong(JsonValueUtils.readObject(info, "state"), "bytes", 0);
    }
}
