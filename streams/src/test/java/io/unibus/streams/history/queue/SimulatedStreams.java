package io.unibus.streams.history.queue;

import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.history.SimulatedTime;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.history.stream.HistoryStreams;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Both streams of a queue in memory, with every fault that {@link QueueStream} allows. A caller may pause or fail at any request. A
 * write may arrive in part, twice, or long after it has failed. A read that is not confirmed may be stale.
 */
final class SimulatedStreams implements QueueStream {
    static final int LONGEST_DELAY_MILLIS = 12_000;

    /** The contents of a replica at one moment. */
    record Replica(SortedMap<String, StreamRecord> values, long sequence, HistoryRange log) {
        List<String> keys(String filter) {
            return values.keySet().stream().filter(key -> matches(filter, key)).toList();
        }
    }

    private final SimulatedTime time;
    private final long frameBytes;
    private final int faultOneIn;
    private final Runnable afterChange;
    private final List<StreamRecord> frames = new ArrayList<>();
    private final List<Replica> states = new ArrayList<>(List.of(new Replica(new TreeMap<>(), 0, HistoryRange.EMPTY)));
    private Versioned stored = new Versioned(QueueCatalog.EMPTY, 0);

    /** @param frameBytes the size that a frame counts as, so that few small frames fill a log */
    SimulatedStreams(SimulatedTime time, long frameBytes, Runnable afterChange) {
        this.time = time;
        this.frameBytes = frameBytes;
        this.faultOneIn = time.oneOf(List.of(20, 50, 150));
        this.afterChange = afterChange;
    }

    static byte[] frame(long position) {
        return ByteBuffer.allocate(Long.BYTES).putLong(position).array();
    }

    /** Returns the true state, without a request. */
    Replica leader() {
        return states.get(states.size() - 1);
    }

    /** Returns the true catalog, without a request. */
    QueueCatalog storedCatalog() {
        return stored.catalog();
    }

    long bytesOf(HistoryRange log) {
        return (log.last() - log.first() + 1) * frameBytes;
    }

    long append() {
        long position = frames.size() + 1L;
        frames.add(recordOf(position, frame(position)));
        setLog(leader().log().first());
        return position;
    }

    /** Returns the reads of the log. */
    HistoryStreams logs() {
        InvocationHandler reads = (proxy, method, arguments) -> switch (method.getName()) {
            case "range" -> ask(Freshness.CONFIRMED).log();
            // HistoryReader, which asks for more bytes, would wait in real time for a replica that lags.
            case "batch" ->
                batch(
                        (long) arguments[1],
                        (int) arguments[2],
                        (long) arguments[3] > PAGE_BYTES ? Freshness.CONFIRMED : Freshness.ANY);
            case "damage" -> StreamDamage.NONE;
            default -> throw new UnsupportedOperationException(method.getName());
        };
        return (HistoryStreams)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {HistoryStreams.class}, reads);
    }

    private List<StreamRecord> batch(long from, int count, Freshness freshness) {
        HistoryRange log = ask(freshness).log();
        return LongStream.rangeClosed(Math.max(from, log.first()), log.last())
                .limit(Math.min(count, PAGE_BYTES / frameBytes))
                .mapToObj(position -> frames.get((int) position - 1))
                .toList();
    }

    @Override
    public Optional<Map<String, StreamRecord>> get(List<String> keys, Freshness freshness) {
        Map<String, StreamRecord> found = new HashMap<>(ask(freshness).values());
        found.keySet().retainAll(keys);
        return Optional.of(found);
    }

    @Override
    public void put(Map<String, byte[]> values) {
        values.forEach((key, value) -> write("put " + key, () -> store(key, value)));
    }

    @Override
    public boolean replace(long revision, QueueCatalog catalog) {
        List<Boolean> answers = new ArrayList<>();
        write("replace " + revision + " with base " + catalog.base() + ", newest " + catalog.newest(), () -> {
            answers.add(stored.revision() == revision);
            if (stored.revision() == revision) {
                time.check(catalog.base() >= stored.catalog().base(), "the base falls");
                stored = new Versioned(catalog, leader().sequence() + 1);
                store(QueueKeys.CATALOG, catalog.encode());
            }
        });
        return answers.get(0) && !time.fault(faultOneIn);
    }

    @Override
    public long list(String filter, Consumer<String> keys) {
        Replica replica = ask(Freshness.ANY);
        replica.keys(filter).stream().filter(key -> !time.fault(faultOneIn)).forEach(keys);
        return replica.sequence();
    }

    @Override
    public void purge(Collection<String> filters, long through) {
        filters.forEach(filter -> write("purge " + filter + " through " + through, () -> {
            SortedMap<String, StreamRecord> values = new TreeMap<>(leader().values());
            values.entrySet()
                    .removeIf(value ->
                            matches(filter, value.getKey()) && value.getValue().sequence() <= through);
            states.add(new Replica(values, leader().sequence(), leader().log()));
        }));
    }

    @Override
    public long bytes() {
        return ask(Freshness.ANY).values().entrySet().stream()
                .mapToLong(value -> matches(QueueKeys.ALL_FRAMES, value.getKey())
                        ? frameBytes
                        : value.getValue().data().length)
                .sum();
    }

    @Override
    public LogState log() {
        HistoryRange log = ask(Freshness.ANY).log();
        return new LogState(log, bytesOf(log));
    }

    @Override
    public boolean isInCluster() {
        return true;
    }

    @Override
    public void purgeLog(long through) {
        write(
                "purge the log through " + through,
                () -> setLog(Math.max(leader().log().first(), through + 1)));
    }

    private void setLog(long first) {
        states.add(new Replica(leader().values(), leader().sequence(), new HistoryRange(first, frames.size())));
    }

    private void store(String key, byte[] value) {
        SortedMap<String, StreamRecord> values = new TreeMap<>(leader().values());
        values.put(key, recordOf(leader().sequence() + 1, value));
        states.add(new Replica(values, leader().sequence() + 1, leader().log()));
    }

    private StreamRecord recordOf(long sequence, byte[] data) {
        return new StreamRecord(sequence, Instant.ofEpochMilli(time.millis()), Optional.empty(), data);
    }

    private Replica ask(Freshness freshness) {
        pauseOrFail();
        int lag = freshness == Freshness.ANY && time.fault(5) ? time.below(Math.min(100, states.size())) : 0;
        return states.get(states.size() - 1 - lag);
    }

    private void write(String what, Runnable change) {
        String note = Thread.currentThread().getName() + ": " + what;
        Runnable arrival = () -> {
            time.note(note);
            change.run();
            afterChange.run();
        };
        pauseOrFail();
        if (time.fault(faultOneIn / 2)) { // an attempt without an answer, which may be the last
            time.after(time.below(time.fault(2) ? 5 : LONGEST_DELAY_MILLIS), arrival);
            failOneIn(2);
        }
        arrival.run();
    }

    private void pauseOrFail() {
        if (time.fault(faultOneIn)) {
            time.sleep(time.below(time.fault(4) ? LONGEST_DELAY_MILLIS : 1_000));
        } else if (time.below(6) == 0) {
            time.sleep(time.below(100));
        }
        failOneIn(2 * faultOneIn);
    }

    private void failOneIn(int chance) {
        if (time.fault(chance)) {
            throw new StreamUnavailableException("no answer");
        }
    }

    private static boolean matches(String filter, String key) {
        boolean isWild = filter.endsWith(">") || filter.endsWith("*");
        return isWild ? key.regionMatches(0, filter, 0, filter.length() - 1) : key.equals(filter);
    }
}
