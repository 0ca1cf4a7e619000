package io.unibus.client.internal.queue.worker;

import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.DelayOrder;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueFiles;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Writes the children of one spawn that the ledger does not have yet. Used once, by the handler's thread. */
final class ChildSpawner {
    /** The least that the record of a child and its note add to its content. */
    private static final int LEAST_OVERHEAD = 80;

    private final QueueLog log;
    private final QueueAttempt attempt;
    private final AttemptWaits waits;
    private final ChildSpace space;
    private final JobDecisions decisions;
    private final ChildPlans plans;
    private final Map<String, ChildRequests.Digests> digests = new HashMap<>();

    /** The children that are not known to be stored, in their order. */
    private final Map<String, JobRequest> missing = new LinkedHashMap<>();

    /** Those that will pin their frames for long. */
    private final Set<String> staying = new HashSet<>();

    /** The uploaded contents of those. */
    private final Map<String, QueueContent> files = new HashMap<>();

    /** Those that become files only for lack of space in the queue, and can wait if the node takes no file. */
    private final Set<String> displaced = new HashSet<>();

    ChildSpawner(
            QueueLog log,
            QueueAttempt attempt,
            AttemptWaits waits,
            ChildSpace space,
            JobDecisions decisions,
            ChildPlans plans) {
        this.log = log;
        this.attempt = attempt;
        this.waits = waits;
        this.space = space;
        this.decisions = decisions;
        this.plans = plans;
    }

    List<ChildJob> spawn(Map<String, JobRequest> children, ChildRequests requests) {
        waits.requireFlows("child jobs");
        digests.putAll(requests.check(children));
        JoinFailures decided = decisions.finalFailures();
        enqueue(plans.missingOf(children));
        try {
            while (waits.query(this::lacksAny)) {
                plans.requireEntry(missing.keySet().iterator().next());
                decisions.beforeChild();
                if (!write(draft())) {
                    makeSpace();
                }
            }
        } catch (MalformedException e) {
            throw ChildPlans.invalid(String.valueOf(e.getMessage()));
        }
        return waits.query(job -> children.keySet().stream()
                .map(name -> new ChildJob(
                        name,
                        JoinedChild.find(job, name, decided)
                                .orElseThrow(() -> AttemptWaits.missing("the child " + name))
                                .id()
                                .toString()))
                .toList());
    }

    /** Moves the children that stay for long to the end, unless they begin the list, so that each kind fills its own frames. */
    private void enqueue(Map<String, JobRequest> children) {
        DelayOrder order = new DelayOrder(Instant.ofEpochMilli(waits.now()));
        Map<String, JobRequest> last = new LinkedHashMap<>();
        children.forEach((name, request) -> {
            boolean hasOthers = staying.size() < missing.size() + last.size();
            boolean stays = order.stays(request) && staying.add(name);
            (stays && hasOthers ? last : missing).put(name, request);
        });
        missing.putAll(last);
    }

    /** Drops the first children as far as the job has them. */
    private boolean lacksAny(LedgerJob job) {
        for (Iterator<String> names = missing.keySet().iterator();
                names.hasNext() && job.flow().child(names.next()).isPresent(); ) {
            names.remove();
        }
        files.keySet().retainAll(missing.keySet());
        return !missing.isEmpty();
    }

    /** Returns the records of the next children, about a frame of them. A large content is uploaded only once its turn has come. */
    private List<QueueRecord.Spawn> draft() {
        List<QueueRecord.Spawn> records = new ArrayList<>();
        Instant now = Instant.ofEpochMilli(waits.now());
        long left = log.writer().sharedBytes();
        for (Map.Entry<String, JobRequest> child : missing.entrySet()) {
            JobRequest request = child.getValue();
            boolean isFile = QueueFiles.needsFile(request) || displaced.contains(child.getKey());
            left -= request.content().size() + LEAST_OVERHEAD;
            if (!records.isEmpty() && (left < 0 || isFile)) {
                break;
            }
            plans.requireRight(child.getKey(), request); // it may be taken away during a long list
            if (isFile && !files.containsKey(child.getKey()) && !upload(child.getKey(), request)) {
                break;
            }
            int priority = Math.max(
                    -QueueLimits.MAX_PRIORITY,
                    Math.min(QueueLimits.MAX_PRIORITY, attempt.job.terms().priority() + 1 + request.priority()));
            QueueContent content = isFile
                    ? Objects.requireNonNull(files.get(child.getKey()))
                    : log.files().store(request, BoundedWaits.FOR_EVER);
            records.add(new QueueRecord.Spawn(
                    attempt.job.id(),
                    attempt.token,
                    child.getKey(),
                    JobRequests.toRecord(log.host(), request.priority(priority), content, now)));
        }
        return records;
    }

    /** Uploads a content, unless the queue has no space even for a record that names it. */
    private boolean upload(String name, JobRequest request) {
        boolean fits =
                waits.query(job -> space.admits(job, new ChildSpace.Claim(1_024, 2_048), 0, () -> space.leads(job)));
        try {
            if (fits) {
                files.put(
                        name,
                        displaced.contains(name)
                                ? log.files().store(request.inlineLimit(0), BoundedWaits.FOR_EVER)
                                : new SpaceOutlook(log).storeChild(request, attempt.job.id(), waits::pause));
            }
            return fits;
        } catch (ProblemException e) {
            if (!displaced.contains(name)) {
                throw e;
            }
            return false;
        }
    }

    /** Writes as many of the first records as fit, and returns false if space is lacking. */
    private boolean write(List<QueueRecord.Spawn> records) {
        Optional<PendingWrite> write = waits.query(job -> send(job, records));
        if (write.isEmpty()) {
            return false;
        }
        try {
            RecordVerdict.Kind first =
                    waits.await(write.get().effects().copy()).get(0).verdict().kind();
            if (first == RecordVerdict.Kind.IGNORED || first == RecordVerdict.Kind.FORBIDDEN) {
                waits.pause(Duration.ofSeconds(1)); // the attempt is about to end
            }
            return first != RecordVerdict.Kind.FULL;
        } catch (OutcomeUnknownException e) {
            return true; // the ledger tells
        }
    }

    private Optional<PendingWrite> send(LedgerJob job, List<QueueRecord.Spawn> records) {
        PendingWrite write = new PendingWrite();
        ChildSpace.Claim claim = ChildSpace.Claim.NONE;
        int bytes = log.writer().sharedBytes();
        int admitted = 0;
        Map<LedgerJob, Boolean> leads = new HashMap<>();
        for (QueueRecord.Spawn record : records) {
            ChildSpace.Claim more = claim.with(record, log.live().state().entryWeight());
            if (!space.admits(job, more, admitted, () -> leads.computeIfAbsent(job, space::leads))
                    || !write.offerJob(record, bytes, staying.contains(record.name()))) {
                break;
            }
            write.noting(Optional.ofNullable(digests.get(record.name()))
                    .map(digest -> new ChildRequests.SpawnNote(digest, attempt.token).toNote()));
            claim = more;
            admitted++;
        }
        if (write.size() == 0) {
            return Optional.empty();
        }
        space.hold(claim, log.writer().write(write));
        return Optional.of(write);
    }

    /** Leaves the spawn as pending until there may be space. A parent that has nobody to wait for turns the next content into a file instead. */
    private void makeSpace() {
        Map.Entry<String, JobRequest> next = missing.entrySet().iterator().next();
        boolean isFirst = waits.query(job -> job.flow().openChildren() == 0 && space.leads(job));
        if (isFirst
                && !QueueFiles.needsFile(next.getValue())
                && next.getValue().content().size() > ChildSpace.TINY_BYTES
                && displaced.add(next.getKey())) {
            return;
        }
        files.values().forEach(log.files()::discard);
        long now = waits.now();
        throw waits.<RuntimeException>query(job -> {
            if (isFirst && !space.mayGrow(job)) {
                return JobFailureException.retryAfter(
                        Duration.ofSeconds(10),
                        QueueLimits.QUEUE_FULL,
                        "the queue has no space for the child '" + next.getKey()
                                + "', and no job can end to free some: forget failed jobs, delete values, or "
                                + log.host().growthAdvice());
            }
            int open = job.flow().openChildren();
            return PendingWait.of(
                    "space for its children",
                    now + space.pauseMillis(job),
                    later -> open == 0 ? PendingWait.NO_ARRIVAL : later.flow().openChildren(),
                    QueueRecord.Wait.SPACE);
        });
    }
}
