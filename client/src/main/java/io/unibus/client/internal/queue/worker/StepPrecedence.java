package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerService;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.record.QueueShares;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says which jobs of a service get the last space of a queue. If all filled it alike, each could lack its last step. So the
 * {@link QueueShares} keep a rest that lets one job, the leader, finish. Use it with the ledger's monitor.
 *
 * @param leader the oldest job that has a step, and does not wait for children or a signal
 * @param due the job with the largest share among those that this worker could take now
 */
record StepPrecedence(LedgerJob leader, Optional<LedgerJob> due) {
    /** @param waiter a job of the service, which leads if none has a step */
    static StepPrecedence of(
            LedgerState state, LedgerJob waiter, Predicate<LedgerJob> mayTake, Predicate<LedgerJob> awaitsArrival) {
        String name = waiter.terms().service();
        LedgerService service = Objects.requireNonNull(state.services().get(name));
        List<LedgerJob> open = state.jobs().stream()
                .filter(job -> job.isOpen() && job.terms().service().equals(name))
                .toList();
        List<LedgerJob> begun =
                open.stream().filter(job -> !job.steps().isEmpty()).toList();
        return new StepPrecedence(
                begun.stream()
                        .filter(job -> job.status() == LedgerJob.Status.RUNNING
                                ? !awaitsArrival.test(job)
                                : service.offers(job) && !job.isInWait())
                        .findFirst()
                        .orElse(waiter),
                Stream.concat(begun.stream(), open.stream())
                        .filter(mayTake.and(service::offers))
                        .findFirst());
    }

    /** Returns the sixteenths of the queue up to which a job may store a step. */
    int shareOf(LedgerJob job) {
        if (job.id().equals(leader.id())) {
            return QueueShares.LEADER_STEP;
        }
        return job.steps().isEmpty() ? QueueShares.FIRST_STEP : QueueShares.LATER_STEP;
    }
}
