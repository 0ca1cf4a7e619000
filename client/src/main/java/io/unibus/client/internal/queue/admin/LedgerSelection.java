package io.unibus.client.internal.queue.admin;

import io.unibus.client.internal.chain.OwnRights;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.JobSelection;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.upkeep.QueueIdling;
import io.unibus.client.internal.queue.view.QueueRefusals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The ids of the jobs that were counted for a change, which it writes in batches. Immutable. */
final class LedgerSelection implements JobSelection {
    /** Leaves space in a batch for the records of a worker in the same client. */
    private static final int JOBS_PER_WRITE = QueueBatch.MAX_RECORDS / 2;

    /**
     * One counted job.
     *
     * @param through the counted jobs whose change reaches it: itself if it gets a record, and ancestors
     */
    private record Counted(BinaryId id, long token, boolean isOwn, List<BinaryId> through) {}

    private record Tally(int descendants, int notPermitted, int strandedChildren, int unaffected, int withUndos) {}

    private final QueueLog log;
    private final QueueIdling idling;
    private final JobChange change;
    private final Predicate<LedgerJob> matches;
    private final List<Counted> jobs;
    private final Tally tally;

    private LedgerSelection(
            QueueLog log,
            QueueIdling idling,
            JobChange change,
            Predicate<LedgerJob> matches,
            List<Counted> jobs,
            Tally tally) {
        this.log = log;
        this.idling = idling;
        this.change = change;
        this.matches = matches;
        this.jobs = jobs;
        this.tally = tally;
    }

    /** Counts the matching jobs. Call it with the ledger's monitor. */
    static LedgerSelection of(QueueLog log, QueueIdling idling, JobChange change, Predicate<LedgerJob> chosen) {
        Predicate<LedgerJob> matches = chosen.and(job -> JobControls.affects(change, job));
        LedgerState state = log.live().state();
        OwnRights own = log.host().epochs().ownRights();
        Set<LedgerJob> matching = state.jobs().stream().filter(matches).collect(Collectors.toSet());
        List<Counted> jobs = new ArrayList<>();
        int descendants = 0;
        int notPermitted = 0;
        int stranded = 0;
        int withUndos = 0;
        for (LedgerJob job : state.jobs()) {
            List<BinaryId> through = (reachesDescendants(change) ? state.lineOf(job) : List.of(job))
                    .stream()
                            .takeWhile(one -> one.isOpen() == job.isOpen())
                            .filter(one -> matching.contains(one) && mayChange(log, own, change, one))
                            .map(LedgerJob::id)
                            .toList();
            withUndos += !through.isEmpty() && job.hasUndos() ? 1 : 0;
            if (!matching.contains(job)) {
                descendants += through.isEmpty() ? 0 : 1;
            } else if (!through.isEmpty()) {
                jobs.add(new Counted(job.id(), job.token(), isOwn(own, job), through));
            } else if (change == JobChange.RETRY && job.origin().isPresent()) {
                stranded++;
            } else {
                notPermitted++;
            }
        }
        if (change == JobChange.CANCEL || change == JobChange.FORCE_CANCEL) {
            // No cancellation may let another counted job start: the next one of its group, or its parent.
            Collections.reverse(jobs);
            jobs.sort(Comparator.comparingInt(job -> job.through().size() - (hasRecord(job) ? 1 : 0)));
        }
        int unaffected = (int) state.jobs().stream().filter(chosen).count() - matching.size();
        Tally tally = new Tally(descendants, notPermitted, stranded, unaffected, withUndos);
        return new LedgerSelection(log, idling, change, matches, jobs, tally);
    }

    private static boolean reachesDescendants(JobChange change) {
        return change != JobChange.RUN_NOW && change != JobChange.ACCEPT_NEW_PATH;
    }

    private static boolean mayChange(QueueLog log, OwnRights own, JobChange change, LedgerJob job) {
        boolean manages = new JobControls(log).manages(job.terms().service());
        boolean needsManager = JobControls.isOnlyForManagers(change) || (change == JobChange.FORGET && job.isUndoing());
        if (own.onlyReads() || !(manages || (isOwn(own, job) && !needsManager))) {
            return false;
        }
        if (change == JobChange.RETRY) {
            return (job.origin().isEmpty() || job.isUndoing())
                    && own.granted().mayCall(job.terms().service());
        }
        // The ledger still takes a former worker for the submitter of the children that it has spawned.
        return manages
                || log.live().state().parentOf(job).stream()
                        .allMatch(parent -> (parent.origin().isEmpty() && isOwn(own, parent))
                                || own.granted().mayServe(parent.terms().service()));
    }

    private static boolean isOwn(OwnRights own, LedgerJob job) {
        return job.source().submitter().equals(own.self());
    }

    private static boolean hasRecord(Counted job) {
        return job.through().contains(job.id());
    }

    @Override
    public int count() {
        return jobs.size();
    }

    @Override
    public int ofOthers() {
        return (int) jobs.stream().filter(job -> !job.isOwn()).count();
    }

    @Override
    public int descendants() {
        return tally.descendants();
    }

    @Override
    public int notPermitted() {
        return tally.notPermitted();
    }

    @Override
    public int strandedChildren() {
        return tally.strandedChildren();
    }

    @Override
    public int unaffected() {
        return tally.unaffected();
    }

    @Override
    public int withUndos() {
        return tally.withUndos();
    }

    @Override
    public int apply(IntConsumer progress) {
        List<Counted> left = unchangedAmong(jobs);
        Set<BinaryId> applied = new HashSet<>();
        int reached = 0;
        for (int from = 0; from < left.size(); from += JOBS_PER_WRITE) {
            List<Counted> part = left.subList(from, Math.min(left.size(), from + JOBS_PER_WRITE));
            List<Counted> written = unchangedAmong(part).stream()
                    .filter(LedgerSelection::hasRecord)
                    .toList();
            List<PendingWrite.Effect> effects = write(written);
            for (int i = 0; i < written.size(); i++) {
                if (effects.get(i).verdict().kind() == RecordVerdict.Kind.APPLIED) {
                    applied.add(written.get(i).id());
                }
            }
            reached += (int) part.stream()
                    .filter(job -> job.through().stream().anyMatch(applied::contains))
                    .count();
            progress.accept(reached);
            effects.forEach(effect -> QueueRefusals.isApplied(log, effect.verdict())); // throws if a right was lost
        }
        return reached;
    }

    private List<Counted> unchangedAmong(List<Counted> some) {
        return idling.atEnd(state -> some.stream()
                .filter(counted -> state.job(counted.id())
                        .filter(job -> matches.test(job) && (job.isOpen() || job.token() == counted.token()))
                        .isPresent())
                .toList());
    }

    private List<PendingWrite.Effect> write(List<Counted> some) {
        PendingWrite write = new PendingWrite();
        some.forEach(job -> write.offer(JobControls.recordOf(change, job.id()), QueueBatch.MAX_RECORD_BYTES));
        return some.isEmpty() ? List.of() : log.writer().writeAndAwait(write);
    }
}
