package io.unibus.streams.history.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.impl.Headers;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.SimulationSeeds;
import io.unibus.streams.history.SimulatedTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Runs three sequencers against one shard with losses, delays, pauses, restarts and purges. The {@link HistoryJudge} checks what is
 * stored. Once the faults have ended, each message must get its receipt at the first attempt.
 */
final class SequencerSimulationTest {
    @Test
    void positionsHaveNoGapAndNoMessageIsStoredTwice() {
        SimulationSeeds.of(40, 16).playEach(SequencerSimulationTest::play);
    }

    @Test
    void seedRepeatsItsRunWithEveryKindOfAnswer() {
        List<String> trace = play(1);

        assertThat(play(1)).isEqualTo(trace);
        assertThat(ShardWrite.Verdict.values())
                .allMatch(verdict -> trace.stream().anyMatch(note -> note.endsWith(verdict.name())));
    }

    private static List<String> play(long seed) {
        try (SimulatedTime time = new SimulatedTime(seed)) {
            new Scenario(time).play();
            return time.trace();
        }
    }

    private static final class Scenario {
        /** Outlasts the shard's memory of keys. */
        private static final int LONG_FAULT_MILLIS = 150_000;

        /** A publisher stops so early that a copy which waits in a node still meets its key. */
        private static final int REPETITIONS = 10;

        private static final int REPETITION_MILLIS = 3_000;

        private final SimulatedTime time;
        private final HistoryJudge judge;
        private final SimulatedShard shard;
        private final List<SharedRoom> rooms;
        private final List<SimulatedNode> nodes = new ArrayList<>();
        private int starts;
        private int messages;

        Scenario(SimulatedTime time) {
            this.time = time;
            this.judge = new HistoryJudge(time);
            this.shard = new SimulatedShard(time, this::republish);
            this.rooms = IntStream.rangeClosed(0, time.below(4))
                    .mapToObj(number -> new SharedRoom(new RoomId("room" + number), 0))
                    .toList();
        }

        void play() {
            rooms.forEach(shard::begin);
            IntStream.range(0, 3).forEach(node -> startNode());
            duringFaults(2_000, () -> publishBurst(REPETITIONS));
            duringFaults(6_000, this::causeFault);
            time.runFor(60_000);
            time.endFaults();
            time.runFor(LONG_FAULT_MILLIS + 10_000);

            // The first message of a room may meet a node that has missed its last record.
            boolean isConditional = time.below(2) == 0;
            requireReceipts(() ->
                    rooms.forEach(room -> publish(room, isConditional ? expectingHead(room) : new Headers(), 0, 0)));
            requireReceipts(() -> IntStream.range(0, 5).forEach(burst -> publishBurst(0)));
            time.runFor(5_000);
            nodes.forEach(node -> time.check(node.idleMillis() >= 5_000, "a node does not come to rest"));
        }

        private void duringFaults(int maxPause, Runnable action) {
            time.repeat(maxPause, () -> {
                if (time.hasFaults()) {
                    action.run();
                }
            });
        }

        private void requireReceipts(Runnable publishing) {
            int first = messages;
            publishing.run();
            time.runFor(10_000);
            IntStream.range(first, messages)
                    .forEach(number -> time.check(judge.hasReceipt(number), "message %d has no receipt", number));
        }

        private void republish(SharedRoom room, ShardRecord record) {
            judge.stored(room, record);
            nodes.forEach(node -> node.fromShard(room, record));
        }

        private void startNode() {
            SimulatedNode node = new SimulatedNode("node" + starts++, time, shard, judge, nodes);
            nodes.add(node);
            node.start();
        }

        private void causeFault() {
            SimulatedNode node = time.oneOf(nodes);
            int millis = time.fault(8) ? LONG_FAULT_MILLIS : time.below(time.fault(5) ? 40_000 : 4_000);
            switch (time.below(5)) {
                case 0 -> node.pause(millis);
                case 1 -> node.cutOff(millis);
                case 2 -> node.purge(time.oneOf(rooms));
                case 3 -> shard.loseLeader(time.below(4_000));
                default -> {
                    nodes.remove(node);
                    startNode();
                }
            }
        }

        private void publishBurst(int repetitions) {
            int padding = time.below(50) == 0 ? 270_000 : 0; // two such writes fill the window of a node
            for (int left = time.below(12); left >= 0; left--) {
                SharedRoom room = time.oneOf(rooms);
                Headers headers = time.fault(10) ? expectingHead(room) : new Headers();
                if (time.below(3) == 0) {
                    publish(room, headers, padding, 0);
                } else {
                    publish(room, headers.put(PeerMessage.ID, "id" + messages), padding, repetitions);
                }
            }
        }

        private Headers expectingHead(SharedRoom room) {
            return new Headers()
                    .put(
                            HistoryJudge.EXPECTED_LAST,
                            String.valueOf(shard.head(room).position()));
        }

        private void publish(SharedRoom room, Headers headers, int padding, int repetitions) {
            int number = messages++;
            byte[] data =
                    ByteBuffer.allocate(Integer.BYTES + padding).putInt(number).array();
            Runnable send = () -> {
                if (!judge.hasReceipt(number)) {
                    time.oneOf(nodes).fromPeer(room, headers, data);
                }
            };
            send.run();
            if (headers.containsKey(PeerMessage.ID) && time.below(5) == 0) { // as after a change of node
                send.run();
            }
            for (long repetition = 1; repetition <= repetitions; repetition++) {
                time.after(repetition * REPETITION_MILLIS, send);
            }
        }
    }
}
