package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.protocol.internal.queue.CheckpointManifest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** Decides which batches of a log count, applies them, and makes the cuts. */
public final class QueueLedger {
    static final int MAX_CUTS = 16;

    /** More than a stream stores beside a frame. */
    private static final int FRAME_OVERHEAD = 256;

    /** The bytes that cost a reader about as much as one signature. */
    private static final int FRAME_EFFORT = 8_192;

    private static final int RECORD_EFFORT = 512;
    private static final long LEAST_CUT_EFFORT = 4 << 20;
    private static final int DONE_JOB_WEIGHT = 48;

    /** The answers to the question whether the batch of a frame counts. */
    public enum Admission {
        COUNTED,
        /** There is none, it is a repeat, its cut is too old, or its sender is no member or only reads. */
        REFUSED,
        /** It names a recent cut that this ledger has not made, so its sender has another state. */
        OTHER_STATE
    }

    /**
     * The effect of one frame.
     *
     * @param verdicts one for each record of a batch that counts
     * @param ended the jobs that it has ended
     * @param left the jobs that belong into the archive now: those that are done or cancelled, and their failed children
     * @param cut the state after it, if a cut follows it
     */
    public record FrameEffect(
            Admission admission,
            List<RecordVerdict> verdicts,
            List<LedgerJob> ended,
            List<LedgerJob> left,
            Optional<LedgerSnapshot> cut) {}

    private final LedgerState state;
    private final MemberRoles members;
    private final LedgerInvariants invariants;
    private long chargesSinceCut;
    private long effort;

    private QueueLedger(LedgerState state, MemberRoles members) {
        this.state = state;
        this.members = members;
        this.invariants = new LedgerInvariants(state);
        assert invariants.holdAtStart() : invariants.report();
    }

    /**
     * Returns the ledger before the first frame.
     *
     * @param policy the limits in the room's first link, whatever the later ones have
     */
    public static QueueLedger empty(HistoryPolicy policy, MemberRoles members) {
        LedgerState state = new LedgerState(policy);
        state.cuts.add(QueueCut.FIRST);
        return new QueueLedger(state, members);
    }

    /**
     * Returns the ledger after a cut.
     *
     * @param policy the limits in the room's first link
     * @param members must know the {@linkplain #linkOf link of the state}
     * @throws MalformedException when the bytes are no state
     */
    public static QueueLedger decode(HistoryPolicy policy, MemberRoles members, byte[] encoded) {
        long link = linkOf(encoded);
        LedgerState state =
                StateDecoder.decode(members.resizedLimits(link).orElse(policy), members.hasSecondRules(link), encoded);
        state.cuts.add(new QueueCut(state.position, BinaryId.digestOf(encoded)));
        return new QueueLedger(state, members);
    }

    /**
     * Returns the highest link that an encoded state has counted.
     *
     * @throws MalformedException when the bytes are no state
     */
    public static long linkOf(byte[] encoded) {
        return StateDecoder.linkOf(encoded);
    }

    public LedgerState state() {
        return state;
    }

    /**
     * Applies the frame at the next position.
     *
     * @param batch empty if the frame does not open, or has no well-formed batch
     */
    public FrameEffect apply(byte[] frame, Optional<QueueBatch> batch) {
        int charge = frame.length + FRAME_OVERHEAD;
        state.position++;
        chargesSinceCut += charge;
        effort += charge + FRAME_EFFORT;
        Admission admission = batch.map(this::admit).orElse(Admission.REFUSED);
        if (admission != Admission.COUNTED) {
            return new FrameEffect(admission, List.of(), List.of(), List.of(), cutIfDue(frame, false));
        }
        QueueBatch counted = batch.orElseThrow();
        effort += (long) counted.records().size() * RECORD_EFFORT;
        if (counted.link() > state.link) {
            adopt(counted.link());
        }
        BatchRules rules = new BatchRules(state, counted, members, charge);
        List<RecordVerdict> verdicts = rules.apply();
        number(rules.ended());
        List<LedgerJob> left = takeLeft();
        Optional<LedgerSnapshot> cut = cutIfDue(frame, rules.hasSwept());
        assert invariants.holdAfterBatch(cut.isPresent()) : invariants.report();
        return new FrameEffect(admission, verdicts, rules.ended(), left, cut);
    }

    private void adopt(long link) {
        if (!state.hasSecondRules && members.hasSecondRules(link)) {
            state.upgrade();
            forgetEarlierEnds();
        }
        state.link = link;
        members.resizedLimits(link).ifPresent(state::resize);
    }

    /** Forgets where jobs have failed under the first rules, since their checkpoints lack that. */
    private void forgetEarlierEnds() {
        for (LedgerJob job : state.jobs.values()) {
            job.endPosition = 0;
            job.laterEnds = 0;
        }
        if (state.services.values().stream().anyMatch(service -> service.failedTotal > 0)) {
            state.archive.noteForgotten(state.position - 1);
        }
    }

    private static void number(List<LedgerJob> ended) {
        List<LedgerJob> ends = new ArrayList<>(new LinkedHashSet<>(ended));
        ends.removeIf(LedgerJob::isOpen);
        for (int i = 0; i < ends.size(); i++) {
            ends.get(i).laterEnds = ends.size() - 1 - i;
        }
    }

    private List<LedgerJob> takeLeft() {
        List<LedgerJob> left = List.copyOf(state.left);
        state.left.clear();
        return left;
    }

    private Admission admit(QueueBatch batch) {
        if (!members.mayWrite(batch.writer().sender(), Math.max(state.link, batch.link()))
                || !members.knowsRecordsOf(batch)
                || batch.cut().position() < state.oldestCut().position()) {
            return Admission.REFUSED;
        }
        if (!state.cuts.contains(batch.cut())) {
            return Admission.OTHER_STATE;
        }
        return batch.number() > state.writer(batch.writer()).lastBatch ? Admission.COUNTED : Admission.REFUSED;
    }

    private Optional<LedgerSnapshot> cutIfDue(byte[] frame, boolean isDemanded) {
        long weight = state.space.weight() + (long) state.done.size() * DONE_JOB_WEIGHT;
        boolean isDue = isDemanded
                || chargesSinceCut >= state.sizes().logBytes() / 8
                || effort >= Math.max(LEAST_CUT_EFFORT, 4 * weight);
        return isDue ? Optional.of(cut(frame)) : Optional.empty();
    }

    private LedgerSnapshot cut(byte[] frame) {
        while (state.cuts.size() >= MAX_CUTS) {
            state.cuts.remove();
        }
        // A repeat of such a writer's batch names a cut that no longer counts.
        long oldest = state.oldestCut().position();
        state.writers.values().removeIf(writer -> writer.held().isEmpty() && writer.lastPosition <= oldest);
        if (state.hasSecondRules) {
            state.archive.passEmpty(state.position);
        }
        byte[] encoded = StateEncoder.encode(state);
        String digest = hexDigestOf(encoded);
        state.cuts.add(new QueueCut(state.position, BinaryId.parse(digest)));
        chargesSinceCut = 0;
        effort = 0;
        return new LedgerSnapshot(
                new CheckpointManifest(
                        state.position,
                        hexDigestOf(frame),
                        digest,
                        List.copyOf(state.space.positions()),
                        state.files()),
                encoded);
    }

    private static String hexDigestOf(byte[] bytes) {
        return HexFormat.of().formatHex(Sha256Digest.of(bytes));
    }
}
