package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.client.job.JobRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The next jobs of a list, in one frame of those that {@linkplain DelayOrder#stays stay} and one of the others. A list that stops must
 * have stored only its first jobs. So a job overtakes another only while the queue has space for both frames, and one without a key
 * follows one with a key only while it has space for the keys. Not thread-safe.
 */
public final class SubmitWindow {
    /** The most that the ledger's weight grows for each byte of a record. */
    private static final int WEIGHT_OF_BYTE = 12;

    private static final long MAX_KEYS = 2L * QueueBatch.MAX_RECORDS;

    /** One frame, with the places of its jobs in the window. */
    public record Part(PendingWrite write, List<Integer> places) {
        Part() {
            this(new PendingWrite(), new ArrayList<>());
        }
    }

    private final QueueLog log;
    private final DelayOrder order;
    private final int frameBytes;
    private final Part passing = new Part();
    private final Part staying = new Part();
    private Optional<Boolean> mayMix = Optional.empty();
    private Optional<Boolean> takesKeys = Optional.empty();

    /** The services of its jobs with keys. */
    private final Set<String> keyed = new HashSet<>();

    private int size;

    public SubmitWindow(QueueLog log) {
        this.log = log;
        this.order = new DelayOrder(log.host().runtime().instant());
        this.frameBytes = log.writer().sharedBytes();
    }

    /** Adds the next job, or returns false if that must begin another window. */
    public boolean offer(JobRequest request, QueueRecord.Submit record) {
        boolean stays = order.stays(request);
        Part own = stays ? staying : passing;
        if (request.key().isPresent() && keyed.add(request.service())) {
            takesKeys = Optional.empty();
        }
        boolean mixes = !(stays ? passing : staying).places.isEmpty();
        boolean isTooLarge =
                mixes && own.places.isEmpty() && PendingWrite.of(record).size() > frameBytes;
        boolean mayPassKey = !keyed.isEmpty() && (mixes || request.key().isEmpty());
        if (isTooLarge
                || (mixes && !mayMix())
                || (mayPassKey && !takesKeys())
                || !own.write.offerJob(record, frameBytes, stays)) {
            return false;
        }
        own.places.add(size++);
        return true;
    }

    private boolean mayMix() {
        if (mayMix.isEmpty()) {
            long bytes = 2L * frameBytes;
            synchronized (log.live()) {
                mayMix = Optional.of(passing.write.size() <= frameBytes
                        && staying.write.size() <= frameBytes
                        && log.live()
                                .state()
                                .space()
                                .staysWithin(QueueShares.FOR_JOBS, WEIGHT_OF_BYTE * bytes, 2 * bytes));
            }
        }
        return mayMix.orElseThrow();
    }

    private boolean takesKeys() {
        if (takesKeys.isEmpty()) {
            boolean isGuest =
                    !keyed.stream().allMatch(log.host().epochs().ownRights().granted()::mayManage);
            synchronized (log.live()) {
                LedgerState state = log.live().state();
                takesKeys = Optional.of(!state.hasSecondRules() || hasSpaceForKeys(state, isGuest));
            }
        }
        return takesKeys.orElseThrow();
    }

    private boolean hasSpaceForKeys(LedgerState state, boolean isGuest) {
        long now = log.host().runtime().millis();
        if (isGuest && state.guestKeysAt(now) + MAX_KEYS > state.guestKeyLimit()) {
            return false;
        }
        long lacking = state.keyCount() + MAX_KEYS - state.keyLimit();
        return lacking <= 0
                || lacking
                        == state.doneJobs().stream()
                                .takeWhile(job -> !state.isHeldAt(job, now))
                                .filter(job -> job.key().isPresent())
                                .limit(lacking)
                                .count();
    }

    /** Returns the number of its jobs. */
    public int size() {
        return size;
    }

    /** Returns its frames, in the order in which they must be written. */
    public List<Part> parts() {
        return Stream.of(passing, staying)
                .filter(part -> !part.places.isEmpty())
                .toList();
    }
}
