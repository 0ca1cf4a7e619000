package io.unibus.streams.history.shared;

import io.nats.client.impl.Headers;
import io.unibus.streams.history.SimulatedTime;
import io.unibus.streams.history.shared.ShardWrite.Answer;
import io.unibus.streams.history.shared.ShardWrite.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A shard in memory. Like nats-server it obeys only the headers of a write, and knows nothing of positions. */
final class SimulatedShard {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Published(Headers headers, byte[] body) {
        Optional<String> header(String name) {
            return Optional.ofNullable(headers.getFirst(name));
        }
    }

    private final SimulatedTime time;
    private final BiConsumer<SharedRoom, ShardRecord> republish;
    private final Map<SharedRoom, NavigableMap<Long, RecordMark>> records = new HashMap<>();
    private final Map<String, List<Published>> batches = new HashMap<>();
    private final Map<String, Long> keysKnownUntil = new HashMap<>();
    private final Set<SharedRoom> committing = new HashSet<>();

    private long sequence;
    private long leaderlessUntil;

    SimulatedShard(SimulatedTime time, BiConsumer<SharedRoom, ShardRecord> republish) {
        this.time = time;
        this.republish = republish;
    }

    void begin(SharedRoom room) {
        store(room, ShardRecord.marker(RecordMark.before(1)).toBytes());
    }

    void loseLeader(long millis) {
        time.note("the shard has no leader for " + millis);
        leaderlessUntil = time.millis() + millis;
        batches.clear();
    }

    boolean hasLeader() {
        return time.millis() >= leaderlessUntil;
    }

    RecordMark head(SharedRoom room) {
        return recordsOf(room).lastEntry().getValue();
    }

    /** Returns the head, or an earlier record as a leader does that was just cut off. */
    RecordMark reportedHead(SharedRoom room) {
        return time.fault(10) ? time.oneOf(List.copyOf(recordsOf(room).values())) : head(room);
    }

    void purge(SharedRoom room, long before) {
        time.note(room.id() + " is purged before sequence " + before);
        recordsOf(room).headMap(before).clear();
    }

    void receive(String subject, Headers headers, byte[] body, Consumer<Answer> reply) {
        Published message = new Published(headers, body);
        Optional<String> batch = message.header("Nats-Batch-Id");
        if (!hasLeader()) {
            reply.accept(refusal(Verdict.UNHEARD));
        } else if (batch.isEmpty()) {
            propose(SharedRoom.ofSubject(subject), List.of(message), reply);
        } else {
            List<Published> staged = Objects.requireNonNullElseGet(batches.remove(batch.get()), ArrayList::new);
            staged.add(message);
            if (!message.header("Nats-Batch-Sequence").orElseThrow().equals(String.valueOf(staged.size()))) {
                reply.accept(refusal(Verdict.REFUSED));
            } else if (message.header("Nats-Batch-Commit").isPresent()) {
                propose(SharedRoom.ofSubject(subject), staged, reply);
            } else {
                batches.put(batch.get(), staged);
            }
        }
    }

    private void propose(SharedRoom room, List<Published> write, Consumer<Answer> reply) {
        List<String> keys = write.stream()
                .flatMap(message -> message.header(PeerMessage.ID).stream())
                .toList();
        Optional<Long> expected =
                write.get(0).header("Nats-Expected-Last-Subject-Sequence").map(Long::valueOf);
        if (Set.copyOf(keys).size() < keys.size()
                || keys.stream().anyMatch(key -> keysKnownUntil.getOrDefault(key, 0L) > time.millis())) {
            reply.accept(refusal(Verdict.DUPLICATE));
        } else if (expected.isPresent() && committing.contains(room)) {
            reply.accept(refusal(Verdict.BUSY));
        } else if (expected.isPresent() && expected.get() != head(room).sequence()) {
            reply.accept(refusal(Verdict.OUTDATED));
        } else {
            if (time.fault(30)) { // a former leader refuses what the new one stores
                reply.accept(refusal(Verdict.OUTDATED));
            }
            committing.add(room);
            time.after(time.below(time.fault(50) ? 3_000 : 5), () -> {
                committing.remove(room);
                keys.forEach(key -> keysKnownUntil.put(key, time.millis() + ShardStreams.DUPLICATE_WINDOW.toMillis()));
                write.forEach(message -> store(room, message.body()));
                reply.accept(new Answer(Verdict.STORED, sequence, ""));
            });
        }
    }

    private void store(SharedRoom room, byte[] body) {
        ShardRecord record = ShardRecord.parse(++sequence, body);
        recordsOf(room).put(sequence, record.mark());
        republish.accept(room, record);
    }

    private NavigableMap<Long, RecordMark> recordsOf(SharedRoom room) {
        return records.computeIfAbsent(room, first -> new TreeMap<>());
    }

    private static Answer refusal(Verdict verdict) {
        return new Answer(verdict, 0, "");
    }
}
