package io.unibus.client.internal.queue.output;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.job.LiveOutput;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The live output of a queue. It tells the followers of this client who holds their jobs. Thread-safe; closed with its queue. */
public final class QueueOutput implements LedgerObserver {
    private final QueueLog log;
    private final LiveLedger live;
    private final OutputService service;

    @GuardedBy("live")
    private final RecentRuns recent = new RecentRuns();

    /** The followers that have more to fetch, by their job. */
    @GuardedBy("live")
    private final Map<BinaryId, Set<OutputFollower>> followers = new LinkedHashMap<>();

    public QueueOutput(QueueLog log) {
        this.log = log;
        this.live = log.live();
        this.service = new OutputService(log);
    }

    /** Returns the receiver of a handler's parts. It drops those that come after the end of the run. */
    public OutputEmitter emitterOf(BinaryId job, long token, CompletableFuture<?> end) {
        return service.emitterOf(new RunKey(job, token), end);
    }

    /** Follows a job, beginning with the oldest run of which parts may be left. */
    public LiveOutput follow(LedgerJob job) {
        OutputFollower follower = new OutputFollower(log, job.id(), this::remove);
        synchronized (live) {
            live.requireOpen();
            for (RecentRuns.TakenRun taken : recent.of(job, log.host().runtime().millis())) {
                follower.runs.taken(taken.run());
                if (taken.wasHandedBack()) {
                    follower.runs.handedBack(taken.run().key().token());
                }
            }
            JobRun.lastOf(job).ifPresent(follower.runs::taken);
            if (job.status() == LedgerJob.Status.WAITING && job.stepCount() > 0) {
                follower.runs.noteParked();
            }
            followers.computeIfAbsent(job.id(), first -> new LinkedHashSet<>()).add(follower);
            update(follower);
        }
        follower.wake();
        return follower;
    }

    private void remove(OutputFollower follower) {
        synchronized (live) {
            followers.computeIfPresent(
                    follower.runs.job, (same, all) -> all.remove(follower) && all.isEmpty() ? null : all);
        }
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        List<QueueRecord> records = counted.map(QueueBatch::records).orElse(List.of());
        synchronized (live) {
            for (int i = 0; i < records.size(); i++) {
                RecordVerdict verdict = effect.verdicts().get(i);
                if (records.get(i) instanceof QueueRecord.Take) {
                    for (BinaryId job : verdict.jobs()) {
                        live.state()
                                .job(job)
                                .flatMap(JobRun::lastOf)
                                .ifPresent(
                                        run -> taken(run, counted.orElseThrow().time()));
                    }
                } else if (records.get(i) instanceof QueueRecord.Release release
                        && release.due() == 0
                        && verdict.kind() == RecordVerdict.Kind.APPLIED) {
                    recent.handedBack(new RunKey(release.job(), release.token()));
                    followers
                            .getOrDefault(release.job(), Set.of())
                            .forEach(follower -> follower.runs.handedBack(release.token()));
                }
            }
        }
    }

    private void taken(JobRun run, long time) {
        synchronized (live) {
            recent.taken(run, time);
            for (OutputFollower follower : followers.getOrDefault(run.key().job(), Set.of())) {
                if (!follower.runs.hasEnded()) {
                    follower.runs.taken(run);
                    follower.wake();
                }
            }
        }
    }

    @Override
    public void review() {
        synchronized (live) {
            followers.values().forEach(all -> all.forEach(this::update));
        }
    }

    private void update(OutputFollower follower) {
        synchronized (live) {
            if (live.isCurrent() && !follower.runs.hasEnded()) {
                BinaryId id = follower.runs.job;
                if (follower.runs.update(
                        live.state().job(id).or(() -> log.ended().known(id).filter(job -> !job.isOpen())))) {
                    follower.wake();
                }
            }
        }
    }

    /** Returns whether a follower needs the ledger. */
    public boolean isFollowing() {
        synchronized (live) {
            return followers.values().stream().flatMap(Set::stream).anyMatch(follower -> !follower.runs.hasEnded());
        }
    }

    /** Returns whether the followers of other clients have had their time for the last parts of this one. */
    public boolean isIdle() {
        return service.isIdle();
    }

    public void close() {
        synchronized (live) {
            followers.values().forEach(all -> all.forEach(OutputFollower::abort));
            followers.clear();
        }
    }
}
