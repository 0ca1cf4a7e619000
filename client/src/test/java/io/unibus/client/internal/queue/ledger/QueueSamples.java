package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.log.CheckpointCodec;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueRecordCodec;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.CreationNonce;
import io.unibus.protocol.chain.LinkDraft;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.TestPeer;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.frame.SealedFrame;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A batch with every record, the state after it, and a room of Alice with a fixed key. */
final class QueueSamples {
    static final TestPeer ALICE = new TestPeer("alice");
    static final byte[] ROOM_KEY = TestPeer.bytes("key of the queue");
    static final long TIME = new TestLog().now;

    final ChainState chain = chain();
    final List<QueueRecord> records = records();
    final FrameMessage message = QueueBatch.encode(
            TestLog.ALICE,
            1,
            QueueCut.FIRST,
            records.stream().map(QueueRecordCodec::encode).toList());
    private final EpochFrameKey key = EpochFrameKey.derive(chain.link(), ROOM_KEY);
    final byte[] frame =
            sealer(1).seal(List.of(message), Instant.ofEpochMilli(TIME), chain).array();
    final QueueLedger.FrameEffect effect = new TestLog().ledger.apply(frame, Optional.of(decode(message.bytes())));
    final LedgerSnapshot cut = effect.cut().orElseThrow();

    private static ChainState chain() {
        LinkOutcome outcome = LinkDraft.create(
                        ALICE.endpoint,
                        CreationNonce.random(repeating(7)),
                        RoomPolicy.DEFAULT.withQueue(TestLog.POLICY),
                        new Subject("room.vectors"),
                        ROOM_KEY)
                .add(ALICE.endpoint, MemberRole.OWNER)
                .keys(Map.of(ALICE.endpoint, SealedKey.of(new byte[113])))
                .sign(Instant.ofEpochMilli(TIME), ALICE);
        return ((LinkOutcome.Accepted) outcome).state();
    }

    private static List<QueueRecord> records() {
        List<BinaryId> ids = TestLog.ALICE.recordIds(1, 6);
        QueueContent file = new QueueContent(MessageType.BYTES, new byte[] {1}, Optional.of(new BinaryId(1, 2)));
        return List.of(
                new QueueRecord.Submit(
                        new JobTerms("work", 30_000, 3, -5, "größe", "chat"),
                        TIME,
                        60_000,
                        1_000,
                        Map.of("a", "1", "b", "2"),
                        file),
                TestLog.keyed("done"),
                TestLog.job(1),
                TestLog.job(1),
                TestLog.job(1),
                new QueueRecord.Schedule("weekly", "0 9 * * MON", "Europe/Berlin", TestLog.job(1, 0, "", "", TIME)),
                new QueueRecord.Take("work", 16, Set.of(ALICE.endpoint), 10, 1_000),
                new QueueRecord.Step(ids.get(0), 1, "draft", TestLog.CONTENT),
                new QueueRecord.Progress(ids.get(0), 1, "half"),
                new QueueRecord.Done(ids.get(1), 1, TestLog.CONTENT),
                new QueueRecord.Fail(ids.get(2), 1, "failed", "why", true, 0),
                new QueueRecord.Retry(ids.get(2)),
                new QueueRecord.Release(ids.get(3), 1, TIME + 1),
                new QueueRecord.Cancel(ids.get(3)),
                new QueueRecord.Evict(ids.get(4), 1, 1),
                new QueueRecord.Forget(ids.get(4)),
                new QueueRecord.Tick("weekly", ids.get(5), TIME, TIME + 604_800_000),
                new QueueRecord.Schedule("other", "* * * * *", "UTC", TestLog.job(1)),
                new QueueRecord.Unschedule("other"),
                new QueueRecord.Sweep());
    }

    private static SecureRandom repeating(int value) {
        return new SecureRandom() {
            private static final long serialVersionUID = 1L;

            @Override
            public void nextBytes(byte[] bytes) {
                Arrays.fill(bytes, (byte) value);
            }
        };
    }

    static QueueBatch decode(byte[] batch) {
        return QueueBatch.decode(FrameMessage.wrap(QueueBatch.TYPE, batch), ALICE.endpoint, 1, TIME);
    }

    private FrameSealer sealer(int session) {
        return key.newSealer(ALICE.endpoint, ALICE, repeating(session));
    }

    byte[] seal(byte[] state, int session) {
        return CheckpointCodec.seal(state, sealer(session), Instant.ofEpochMilli(TIME), chain);
    }

    byte[] open(byte[] checkpoint) throws FrameRefusedException {
        return CheckpointCodec.open(checkpoint, bytes -> {
                    SealedFrame part = SealedFrame.parse(bytes);
                    if (!part.header().epoch().equals(key.epoch())) {
                        throw new FrameRefusedException(FrameRefusal.HEAD_OF_OTHER_EPOCH, "The room has one epoch.");
                    }
                    return key.opener(part.header().sender(), part.header().session())
                            .open(part);
                })
                .state();
    }
}
