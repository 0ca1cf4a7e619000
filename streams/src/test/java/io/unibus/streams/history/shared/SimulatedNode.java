package io.unibus.streams.history.shared;

import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import io.unibus.protocol.RoomId;
import io.unibus.streams.history.SimulatedTime;
import io.unibus.streams.history.shared.HistorySequencer.Loading;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of a node, with a real sequencer and index. It stands in for {@link SharedTraffic}, {@link SharedHeads} and {@link
 * SharedKeeper}. Its connection loses and delays messages.
 */
final class SimulatedNode {
    private final String name;
    private final SimulatedTime time;
    private final SimulatedShard shard;
    private final HistoryJudge judge;
    private final List<SimulatedNode> cluster;
    private final SharedIndex index = new SharedIndex();
    private final HistorySequencer sequencer;
    private final int latency;
    private final int lossOneIn;

    private long pausedUntil;
    private long cutOffUntil;
    private long lastRequest;

    /** @param cluster the nodes that run; this one is dead when it is no longer among them */
    SimulatedNode(
            String name, SimulatedTime time, SimulatedShard shard, HistoryJudge judge, List<SimulatedNode> cluster) {
        this.name = name;
        this.time = time;
        this.shard = shard;
        this.judge = judge;
        this.cluster = cluster;
        this.latency = time.oneOf(List.of(1, 3, 20));
        this.lossOneIn = time.oneOf(List.of(10, 50, 500));
        int skew = time.below(4_000);
        this.sequencer = new HistorySequencer(
                index,
                room -> false,
                this::load,
                this::publish,
                name + ".",
                time::nanos,
                number -> OptionalLong.of(time.millis() + skew));
    }

    void start() {
        time.note(name + " starts");
        sequencer.start();
        tick();
    }

    void pause(long millis) {
        if (time.millis() >= pausedUntil) {
            time.note(name + " pauses for " + millis);
            pausedUntil = time.millis() + millis;
        }
    }

    void cutOff(long millis) {
        time.note(name + " is cut off for " + millis);
        cutOffUntil = time.millis() + millis;
    }

    long idleMillis() {
        return time.millis() - lastRequest;
    }

    void fromPeer(SharedRoom room, Headers headers, byte[] data) {
        receive(() -> {
            RoomBacklog.Waiting waiting =
                    RoomBacklog.Waiting.of(new NatsMessage("in", null, headers, data), time.nanos());
            judge.offered(name, room, waiting.message());
            sequencer.offer(room.id(), waiting);
        });
    }

    void fromShard(SharedRoom room, ShardRecord record) {
        receive(() -> {
            index.stored(room, record.mark());
            if (record.hasReceipt()) {
                judge.receipt(record.receiptHeaders(room.id()), record.message());
            }
            sequencer.stored(room.id());
        });
    }

    /** Purges all messages of a room behind a marker, unless another write comes first. */
    void purge(SharedRoom room) {
        ShardWrite marker = new ShardWrite(room, shard.reportedHead(room));
        marker.addMarker(marker.expected().position());
        Consumer<ShardWrite.Answer> answered = answer -> {
            if (answer.verdict() == ShardWrite.Verdict.STORED) {
                transmit(() -> shard.purge(room, answer.sequence()));
                index.purged(room, Optional.empty(), marker.last().at(answer.sequence()));
            }
        };
        marker.send((subject, replyTo, headers, body) -> write(subject, headers, body, answered), name);
    }

    private void tick() {
        sequencer.tick();
        time.after(HistorySequencer.TICK_MILLIS, () -> run(this::tick));
    }

    private void publish(String subject, @Nullable String replyTo, Headers headers, byte[] body) {
        if (subject.startsWith(SharedSubjects.TURN)) {
            RoomId room = new RoomId(subject.substring(SharedSubjects.TURN.length()));
            transmit(() ->
                    cluster.forEach(node -> node.receive(() -> node.sequencer.turnChanged(room, body.length > 0))));
            return;
        }
        write(subject, headers, body, answer -> {
            if (replyTo != null) {
                RoomId room = SharedRoom.ofSubject(subject).id();
                time.note(replyTo + " in " + room + ": " + answer.verdict());
                sequencer.answered(replyTo, answer);
                index.head(room).ifPresent(judge::believed);
            }
        });
    }

    private void write(String subject, Headers headers, byte[] body, Consumer<ShardWrite.Answer> answered) {
        lastRequest = time.millis();
        transmit(() -> shard.receive(subject, headers, body, answer -> receive(() -> answered.accept(answer))));
    }

    private void load(RoomId id, Consumer<Loading> outcome) {
        lastRequest = time.millis();
        SharedRoom room = new SharedRoom(id, 0);
        if (isLost() || !shard.hasLeader()) {
            time.after(1_000, () -> run(() -> outcome.accept(Loading.FAILED)));
            return;
        }
        Optional<RecordMark> before = index.head(id);
        RecordMark head = shard.reportedHead(room);
        time.after(
                delay() + delay(),
                () -> run(() -> {
                    index.reported(room, before, Optional.of(head));
                    outcome.accept(Loading.LOADED);
                }));
    }

    private void receive(Runnable handler) {
        transmit(() -> run(handler));
    }

    private void transmit(Runnable arrival) {
        if (!isLost()) {
            time.after(delay(), arrival);
        }
    }

    private boolean isLost() {
        return time.millis() < cutOffUntil || time.fault(lossOneIn);
    }

    private long delay() {
        return time.fault(lossOneIn) ? time.below(5_000) : latency;
    }

    private void run(Runnable step) {
        if (time.millis() < pausedUntil) {
            time.after(pausedUntil - time.millis(), () -> run(step));
        } else if (cluster.contains(this)) {
            step.run();
        }
    }
}
