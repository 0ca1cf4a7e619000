package io.unibus.streams.history.stream;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.streams.jetstream.Creation;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.KeyedStream;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The streams of one queue in JetStream. */
public final class JetStreamQueue implements QueueStream {
    private final JetStreamClient client;
    private final KeyedStream values;
    private final String log;
    private final Supplier<Duration> limit;

    /** @param limit returns the time limit for the next operation */
    public JetStreamQueue(JetStreamClient client, RoomId room, Supplier<Duration> limit) {
        this.client = client;
        this.values = new KeyedStream(client, StreamNames.ofQueue(room), "_Q." + room.value() + ".", limit);
        this.log = BusSubjects.historyStream(room);
        this.limit = limit;
    }

    /** Creates the second stream, unless it exists. */
    Creation create(int replicas) {
        return values.create(replicas);
    }

    @Override
    public Optional<Map<String, StreamRecord>> get(List<String> keys, Freshness freshness) {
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
        return values.status().bytes();
    }

    @Override
    public LogState log() {
        StreamStatus status = client.status(log, limit.get());
        return new LogState(HistoryRange.of(status), status.bytes());
    }

    @Override
    public boolean isInCluster() {
        return client.isInCluster(limit.get());
    }

    @Override
    public void purgeLog(long through) {
        client.purge(log, through, limit.get());
    }
}
