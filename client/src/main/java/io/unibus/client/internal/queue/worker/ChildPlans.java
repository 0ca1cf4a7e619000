package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.internal.queue.flow.ChildTerms;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.Subject;
import io.unibus.protocol.internal.queue.QueueSizes;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Refuses the lists of one attempt that can never be spawned in full, before any of their children exists. Thread-safe. */
final class ChildPlans {
    /** The least charge of a result, which stays until its parent ends. The content of a child goes with that child. */
    private static final int LEAST_RESULT_CHARGE = 256;

    private static final long MEBIBYTE = 1 << 20;

    /** The number of some new children, and the bytes of their names. */
    private record Size(long count, long nameBytes) {
        static final Size NONE = new Size(0, 0);

        Size plus(Size other) {
            return new Size(count + other.count, nameBytes + other.nameBytes);
        }
    }

    private final QueueLog log;
    private final AttemptWaits waits;
    private final JobDecisions decisions;
    private final IncomingJob parent;

    /** The parts of each spawn that are announced so far. */
    private final Map<String, Size> announced = new ConcurrentHashMap<>();

    ChildPlans(QueueLog log, AttemptWaits waits, JobDecisions decisions, IncomingJob parent) {
        this.log = log;
        this.waits = waits;
        this.decisions = decisions;
        this.parent = parent;
    }

    /** Checks a part of a spawn. The last part shows whether all can fit. */
    void announce(String spawn, Map<String, JobRequest> part, boolean isLast) {
        Size earlier = Objects.requireNonNullElse(announced.remove(spawn), Size.NONE);
        Size size = earlier.plus(sizeOf(validMissingOf(part)));
        if (isLast) {
            requireFit(size);
        } else {
            announced.put(spawn, size);
        }
    }

    /** Returns the children that must be spawned, in their order, and with what they inherit. */
    Map<String, JobRequest> missingOf(Map<String, JobRequest> children) {
        Map<String, JobRequest> missing = validMissingOf(children);
        requireFit(sizeOf(missing));
        return missing;
    }

    private static Size sizeOf(Map<String, JobRequest> children) {
        return new Size(
                children.size(),
                children.keySet().stream()
                        .mapToLong(name -> name.getBytes(StandardCharsets.UTF_8).length)
                        .sum());
    }

    private Map<String, JobRequest> validMissingOf(Map<String, JobRequest> children) {
        waits.requireFlows("child jobs");
        JoinFailures decided = decisions.finalFailures();
        Map<String, JobRequest> missing = new LinkedHashMap<>(children);
        missing.keySet().removeIf(name -> decided.ofChild(name).isPresent());
        List<JobTerms> line = waits.query(job -> {
            missing.keySet().removeIf(name -> job.flow().child(name).isPresent());
            return log.live().state().lineOf(job).stream().map(LedgerJob::terms).toList();
        });
        if (!missing.isEmpty() && line.size() >= QueueLimits.MAX_DEPTH) {
            throw tooMany("a family has at most 16 levels: give each job more children, or submit a new job");
        }
        missing.replaceAll((name, request) -> checked(name, request, line));
        return missing;
    }

    private JobRequest checked(String name, JobRequest given, List<JobTerms> line) {
        requireRight(name, given);
        if (line.stream()
                .anyMatch(terms ->
                        terms.service().equals(given.service()) && given.group().equals(Optional.of(terms.group())))) {
            throw invalid(JoinedChild.describe(name)
                    + " has the service and the group of an ancestor, so it could never start: give it another group");
        }
        try {
            JobRequest request = ChildTerms.inherit(given, parent.tenant(), parent.tags());
            QueueRecord.Spawn.requireValid(name, JobRequests.termsOf(request));
            waits.requireUpgrade(() -> JobRequests.requireSupported(log.host(), request));
            return request;
        } catch (MalformedException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    /** Fails the job unless this worker may submit a child. */
    void requireRight(String name, JobRequest child) {
        if (!log.host().epochs().ownRights().granted().mayCall(child.service())) {
            throw JobFailureException.permanent(
                    CallException.NOT_ALLOWED,
                    "the worker lacks the right call:" + child.service() + " for the child '" + name
                            + "': grant it with `unibus room allow`, and retry the job");
        }
    }

    /** Fails the job unless the entries and the results of all its children fit into an otherwise empty queue. */
    private void requireFit(Size added) {
        if (added.count() == 0) {
            return;
        }
        long count = added.count() + waits.query(job -> job.flow().children().size());
        if (count > QueueLimits.MAX_CHILDREN) {
            throw tooMany("a job has at most 100000 children, not " + count
                    + ": give each child more of the work, or let children spawn the rest");
        }
        Subject queue = log.host().epochs().sealingState().subject();
        if (count > waits.query(job -> log.live().state().maxChildren())) {
            throw tooMany("a job has at most 1000 children in a queue that an earlier release has made, not " + count
                    + ": let an owner run `unibus room upgrade " + queue + "`, and retry the job");
        }
        QueueSizes sizes = QueueSizes.of(log.host().policy());
        long entries = count * waits.query(job -> log.live().state().entryWeight()) + added.nameBytes();
        if (entries > shareOf(sizes.stateBytes()) || count * LEAST_RESULT_CHARGE > shareOf(sizes.budget())) {
            throw tooMany(count + " children can never fit into this queue: let an owner run `unibus room resize "
                    + queue + " --history-bytes " + mebibytesFor(count, entries + added.nameBytes())
                    + "M`, and retry the job");
        }
    }

    /** Fails the job if its other branches have meanwhile left no entry for a child. */
    void requireEntry(String name) {
        requireFit(new Size(1, name.length()));
    }

    private static long shareOf(long limit) {
        return limit * QueueShares.ANY_FAMILY / QueueShares.WHOLE;
    }

    /** Returns a size at which children with small contents can all be open together. */
    private static long mebibytesFor(long count, long entriesAndNames) {
        long forWeight = 4 * (count * ChildSpace.CHILD_WEIGHT + entriesAndNames);
        long forCharge = count * (ChildSpace.RESULT_CHARGE + ChildSpace.TINY_BYTES);
        return Math.max(forWeight, forCharge) / shareOf(MEBIBYTE) + 1;
    }

    private static JobFailureException tooMany(String why) {
        return JobFailureException.permanent("too-many-children", why);
    }

    static JobFailureException invalid(String why) {
        return JobFailureException.permanent("invalid-child", why);
    }
}
