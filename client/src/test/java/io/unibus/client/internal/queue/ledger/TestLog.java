package io.unibus.client.internal.queue.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueRecordCodec;
import io.unibus.client.internal.queue.record.TeamTerms;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.TestPeer;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A ledger with its writers, without cryptography. Alice owns the room, and Carol is no member after link 2 alone. Each batch passes through its encoding. */
final class TestLog {
    static final HistoryPolicy POLICY = new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES);
    static final long MAX_AGE = POLICY.maxAge().toMillis();
    static final WriterId ALICE = new WriterId(new TestPeer("alice").endpoint, 1);
    static final WriterId BOB = new WriterId(new TestPeer("bob").endpoint, 2);
    static final WriterId CAROL = new WriterId(new TestPeer("carol").endpoint, 3);
    static final QueueContent CONTENT = new QueueContent(MessageType.TEXT, new byte[] {'h', 'i'});

    /** The first link of version 2. */
    static final long FLOWS = 3;

    /** The first of the links that each add a MiB, and that halve and double the age by turns. */
    static final long RESIZED = 10;

    /** The first link with the second rules. It has the limits of the first link. From then on, {@link #GUEST} may only call. */
    static final long SECOND_RULES = 100;

    static final WriterId GUEST = new WriterId(new TestPeer("guest").endpoint, 4);

    private static final MemberRoles ROLES = new MemberRoles() {
        @Override
        public Optional<MemberRole> roleOf(Endpoint endpoint, long link) {
            return TestLog.roleOf(endpoint, link);
        }

        @Override
        public boolean hasFlows(long link) {
            return link >= FLOWS;
        }

        @Override
        public boolean hasSecondRules(long link) {
            return link >= SECOND_RULES;
        }

        @Override
        public MemberRights rightsOf(Endpoint endpoint, long link) {
            return hasSecondRules(link) && endpoint.equals(GUEST.sender())
                    ? MemberRights.parse("call")
                    : MemberRights.ALL;
        }

        @Override
        public Optional<HistoryPolicy> resizedLimits(long link) {
            return link < RESIZED || hasSecondRules(link)
                    ? Optional.empty()
                    : Optional.of(new HistoryPolicy(
                            Duration.ofMinutes(link % 2 == 0 ? 30 : 120),
                            (link - RESIZED + 2) * HistoryPolicy.LEAST_BYTES));
        }
    };

    QueueLedger ledger = QueueLedger.empty(POLICY, ROLES);
    long now = 1_800_000_000_000L;
    long link = 1;

    /** The stand-in for the next frames, whose length decides their charge. */
    byte[] frame = new byte[256];

    long batches;

    private static Optional<MemberRole> roleOf(Endpoint endpoint, long link) {
        return link == 2 && endpoint.equals(CAROL.sender())
                ? Optional.empty()
                : Optional.of(endpoint.equals(ALICE.sender()) ? MemberRole.OWNER : MemberRole.MEMBER);
    }

    static TestLog withSecondRules() {
        TestLog log = new TestLog();
        log.link = SECOND_RULES;
        return log;
    }

    static QueueRecord.Submit job(String group, long due, TeamTerms team) {
        return new QueueRecord.Submit(
                new JobTerms("work", 30_000, 2, 0, "", group, team), due, 0, 1_000, Map.of(), CONTENT);
    }

    /** Goes on from the encoding of the present state, as a new reader does. */
    void restart() {
        ledger = decode(sweep().state());
    }

    static QueueLedger decode(byte[] state) {
        return QueueLedger.decode(POLICY, ROLES, state);
    }

    static QueueRecord.Submit job(int attempts, int priority, String key, String group, long due) {
        return new QueueRecord.Submit(
                new JobTerms("work", 30_000, attempts, priority, key, group), due, 0, 1_000, Map.of(), CONTENT);
    }

    static QueueRecord.Submit job(int attempts) {
        return job(attempts, 0, "", "", 0);
    }

    static QueueRecord.Submit keyed(String key) {
        return job(1, 0, key, "", 0);
    }

    LedgerState state() {
        return ledger.state();
    }

    LedgerJob get(BinaryId job) {
        return state().job(job).orElseThrow();
    }

    QueueBatch batch(WriterId writer, QueueCut cut, List<? extends QueueRecord> records) {
        List<byte[]> encoded = records.stream().map(QueueRecordCodec::encode).toList();
        return QueueBatch.decode(QueueBatch.encode(writer, ++batches, cut, encoded), writer.sender(), link, now);
    }

    QueueLedger.FrameEffect apply(QueueBatch batch) {
        return ledger.apply(frame, Optional.of(batch));
    }

    QueueLedger.FrameEffect write(WriterId writer, QueueRecord... records) {
        return apply(batch(writer, state().lastCut(), List.of(records)));
    }

    RecordVerdict.Kind verdict(WriterId writer, QueueRecord record) {
        return write(writer, record).verdicts().get(0).kind();
    }

    List<BinaryId> jobsOf(WriterId writer, QueueRecord record) {
        return write(writer, record).verdicts().get(0).jobs();
    }

    /** Submits a job as Bob. */
    BinaryId submit(QueueRecord.Submit job) {
        return jobsOf(BOB, job).get(0);
    }

    /** Takes jobs as Carol. */
    List<BinaryId> take(int slots) {
        return jobsOf(CAROL, new QueueRecord.Take("work", slots, Set.of(), 0, 0));
    }

    /** Submits a job, and has Carol take it. */
    BinaryId run(QueueRecord.Submit job) {
        BinaryId id = submit(job);
        assertThat(take(1)).containsExactly(id);
        return id;
    }

    void finish(BinaryId job) {
        write(CAROL, new QueueRecord.Done(job, get(job).token(), CONTENT));
    }

    void fail(BinaryId job, long due) {
        write(CAROL, new QueueRecord.Fail(job, get(job).token(), "failed", "why", false, due));
    }

    /** Evicts all jobs of Carol, one by one. */
    void crash() {
        LedgerWriter holder = state().writer(CAROL);
        List.copyOf(holder.held())
                .forEach(job -> write(ALICE, new QueueRecord.Evict(job.id(), job.token(), holder.lastBatch())));
    }

    LedgerSnapshot sweep() {
        return write(ALICE, new QueueRecord.Sweep()).cut().orElseThrow();
    }
}
