package io.unibus.client.internal.queue.conversation;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.archive.BlockFilter;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.log.DeletionMarks;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** One deletion of the conversations of a group. It removes their turns, and marks their jobs. Used by one thread. */
final class ConversationDeletion {
    /** Only the last notes of a stopped turn compete with its deletion. */
    private static final int MAX_ROUNDS = 32;

    /** The step by which a job is known as a turn once that turn is no longer stored. */
    private static final String FIRST_MODEL_CALL = "model 1";

    private final QueueLog log;
    private final TurnValues values;
    private final DeletionMarks marks;
    private final String group;
    private final String prefix;

    ConversationDeletion(QueueLog log, TurnValues values, String group, Optional<String> service) {
        this.log = log;
        this.values = values;
        this.marks = new DeletionMarks(log);
        this.group = group;
        this.prefix = TurnName.prefixOf(group, service);
    }

    /** Returns whether there were turns. The marks come first, so that a repetition still finds the jobs of an interrupted deletion. */
    boolean run() {
        log.host().epochs().ownRights().requireSend();
        List<LedgerJob> ofGroup = jobsWhere(
                BlockFilter.ANY.group(group), job -> job.terms().group().equals(group));
        List<StoredTurn> turns = stored();
        Set<BinaryId> jobs = withDescendants(ofGroup, jobsOf(turns, ofGroup));
        List<BinaryId> unmarked = new MarkWriter(log).put(jobs);
        boolean hadTurns = remove(turns);
        forgetFailed(jobs);
        if (!new MarkWriter(log).put(unmarked).isEmpty()) {
            throw new ProblemException(
                    409,
                    QueueLimits.QUEUE_FULL,
                    "The turns are deleted, but their jobs are still shown, since the queue has no space to mark them. Delete values, or "
                            + log.host().growthAdvice() + ". Then delete the conversation again.");
        }
        return hadTurns;
    }

    private List<StoredTurn> stored() {
        return log.atEnd(state -> StoredTurn.allIn(state, prefix));
    }

    /** Returns jobs of the ledger, of the whole log and of the archive. */
    private List<LedgerJob> jobsWhere(BlockFilter clues, Predicate<LedgerJob> matches) {
        List<LedgerJob> jobs = new ArrayList<>(
                log.atEnd(state -> state.jobs().stream().filter(matches).toList()));
        jobs.addAll(log.ended().latest(clues, matches, Integer.MAX_VALUE, Integer.MAX_VALUE));
        return jobs;
    }

    /** Returns the jobs of some turns, and the ended jobs whose turns have expired or were never stored. */
    private Set<BinaryId> jobsOf(List<StoredTurn> turns, List<LedgerJob> ofGroup) {
        Set<String> conversations =
                turns.stream().map(turn -> turn.name().conversation()).collect(Collectors.toSet());
        Set<BinaryId> jobs = new LinkedHashSet<>();
        turns.forEach(turn -> jobs.add(turn.name().job()));
        synchronized (log.live()) {
            for (LedgerJob job : ofGroup) {
                String conversation = TurnName.conversationOf(job);
                boolean isOfAgent = conversations.contains(conversation)
                        || job.step(FIRST_MODEL_CALL).isPresent();
                if (!job.isOpen() && isOfAgent && conversation.startsWith(prefix)) {
                    jobs.add(job.id());
                }
            }
        }
        return jobs;
    }

    private Set<BinaryId> withDescendants(List<LedgerJob> ofGroup, Set<BinaryId> roots) {
        Set<BinaryId> all = new LinkedHashSet<>(roots);
        List<LedgerJob> level =
                ofGroup.stream().filter(job -> roots.contains(job.id())).toList();
        Set<BinaryId> children = roots;
        while (!children.isEmpty()) {
            Set<BinaryId> parents = children;
            children = childrenOf(level);
            // A retry drops the entries of cancelled children, and a forgotten parent has none.
            level = jobsWhere(
                    BlockFilter.ANY.parents(parents),
                    job -> job.origin()
                            .filter(origin -> parents.contains(origin.parent()))
                            .isPresent());
            level.stream().map(LedgerJob::id).forEach(children::add);
            children.removeAll(all);
            all.addAll(children);
        }
        return all;
    }

    private Set<BinaryId> childrenOf(List<LedgerJob> parents) {
        synchronized (log.live()) {
            return parents.stream()
                    .flatMap(parent -> parent.flow().children().stream())
                    .map(LedgerChild::id)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
        }
    }

    /** Deletes turns, and cancels the open ones. A tombstone ends one that this member may not cancel. */
    private boolean remove(List<StoredTurn> turns) {
        Map<TurnName, Boolean> wasOpen = turns.stream().collect(Collectors.toMap(StoredTurn::name, StoredTurn::isOpen));
        wasOpen.forEach((name, isOpen) -> {
            if (isOpen) {
                values.putTombstone(name);
                log.writer().writeAndAwait(PendingWrite.of(new QueueRecord.Cancel(name.job())));
            }
        });
        for (int round = 0; round < MAX_ROUNDS; round++) {
            List<LedgerValue> left = stored().stream()
                    .filter(turn -> wasOpen.containsKey(turn.name()))
                    .flatMap(
                            turn -> (wasOpen.getOrDefault(turn.name(), false) ? turn.pieces() : turn.values()).stream())
                    .toList();
            if (!values.delete(left, /* evenIfLost= */ true)) {
                return round > 0 || wasOpen.containsValue(true);
            }
        }
        throw new ProblemException(
                409, "value-changed", "Another member keeps writing to this conversation. Delete it again.");
    }

    /** Frees the space of the failed jobs that this member may forget. No list shows them any more. */
    private void forgetFailed(Set<BinaryId> jobs) {
        values.inLedger(state -> jobs.stream()
                        .flatMap(id -> state.job(id).stream())
                        .filter(job -> !job.isOpen() && job.origin().isEmpty() && marks.cover(job))
                        .toList())
                .forEach(job -> log.writer().writeAndAwait(PendingWrite.of(new QueueRecord.Forget(job.id()))));
    }
}
