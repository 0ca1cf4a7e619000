package io.unibus.client.internal.queue.output;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.ClientClosedException;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.log.LeaseClock;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.output.FollowedRuns.UnreadRun;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OutputPart;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Fetches the output of one job, run by run and page by page. It has one call at a time, and none while its program is a page behind.
 * So a worker holds nothing for a slow follower. Thread-safe; closed by the program.
 */
final class OutputFollower implements LiveOutput {
    /** The time between two calls, within which parts gather. */
    private static final long PAGE_PAUSE = Duration.ofMillis(20).toNanos();

    private static final long RETRY_PAUSE = Duration.ofMillis(200).toNanos();

    /** The time after the end of a run for which an earlier call may still answer. It does not if the run was silent. */
    private static final long ANSWER_GRACE = Duration.ofMillis(250).toNanos();

    /** The time after the end of a run for which its worker may be changing its node. */
    private static final long PATIENCE = Duration.ofSeconds(5).toNanos();

    /** Exceeds the pages that a worker keeps of a run, so that a former holder cannot go on for ever. */
    private static final int MAX_PAGES_AFTER_END = 8;

    private record PendingQuery(UnreadRun of, OutputQuery query, long askedAt, CompletableFuture<OutputPage> answer) {}

    /** Guarded by the ledger's monitor. */
    final FollowedRuns runs;

    private final QueueHost host;
    private final LiveLedger live;
    private final UnreadParts parts;
    private final SerialTask task;
    private final LeaseClock alarm;
    private final Consumer<OutputFollower> onEnd;

    /** For each worker that has offered no output, the time at which the room was asked for it. Used only by the task. */
    private final Map<WriterId, Long> silentAt = new HashMap<>();

    /** Used only by the task, like {@link #askAt}. */
    private Optional<PendingQuery> pending = Optional.empty();

    private long askAt;

    @GuardedBy("live")
    private boolean isFinished;

    /** @param onEnd called with the ledger's monitor when nothing more is fetched */
    OutputFollower(QueueLog log, BinaryId job, Consumer<OutputFollower> onEnd) {
        this.host = log.host();
        this.live = log.live();
        this.onEnd = onEnd;
        this.parts = new UnreadParts(host.runtime());
        this.task = host.task(this::advance);
        this.alarm = new LeaseClock(host.runtime(), task::request);
        this.runs = new FollowedRuns(job, alarm);
    }

    @Override
    public Optional<OutputPart> next(Duration limit) {
        if (!parts.await(limit)) {
            throw new CallException(
                    CallException.DEADLINE,
                    "job " + runs.job + " has emitted nothing further in time: its output can still be read");
        }
        Optional<OutputPart> part = parts.take(this::wake);
        if (part.isEmpty()) {
            synchronized (live) {
                if (!isFinished) {
                    live.requireOpen();
                }
            }
        }
        return part;
    }

    @Override
    public void close() {
        synchronized (live) {
            finish();
            parts.discard();
        }
        wake();
    }

    /** Ends the program's wait, since the queue is closed. */
    void abort() {
        parts.end();
    }

    @GuardedBy("live")
    private void finish() {
        isFinished = true;
        parts.end();
        onEnd.accept(this);
    }

    void wake() {
        task.request();
    }

    /** Takes an answer, and asks again. Calls begin and end outside the ledger's monitor. */
    private void advance() {
        if (pending.isPresent()) {
            PendingQuery asked = pending.get();
            if (asked.answer().isDone()) {
                take(asked);
            } else if (!isObsolete(asked) || !asked.answer().cancel(false)) {
                return;
            }
            pending = Optional.empty();
        }
        nextRun().filter(any -> !parts.isFull() && alarm.isDue(askAt)).ifPresent(this::ask);
    }

    private boolean isObsolete(PendingQuery asked) {
        synchronized (live) {
            return isFinished
                    || (!asked.query().isOver()
                            && asked.of().isOver()
                            && alarm.isDue(asked.of().endedAt + ANSWER_GRACE));
        }
    }

    private Optional<UnreadRun> nextRun() {
        synchronized (live) {
            if (runs.hasEnded() && runs.first().isEmpty()) {
                finish();
            }
            Optional<UnreadRun> first = isFinished || live.isClosed() ? Optional.empty() : runs.first();
            first.ifPresent(this::passOnMarks);
            return first;
        }
    }

    private void passOnMarks(UnreadRun unread) {
        if (unread.restarts) {
            parts.markRestart();
        }
        if (unread.followsGap) {
            parts.markGap();
        }
        unread.restarts = false;
        unread.followsGap = false;
    }

    private boolean offersOutput(WriterId worker) {
        return host.calls().knowsOffer(worker.sender(), OutputQuery.serviceOf(worker));
    }

    /** Calls the worker of a run. Each search for one goes to all members, so a silent one is sought once more at the run's end only. */
    private void ask(UnreadRun unread) {
        WriterId worker = unread.run.worker();
        boolean isSilent = silentAt.containsKey(worker) && !offersOutput(worker);
        OutputQuery query;
        synchronized (live) {
            if (isSilent && unread.endedAt <= silentAt.getOrDefault(worker, 0L)) {
                skip(unread, /* hasEmitted= */ false);
                wake();
                return;
            }
            query = new OutputQuery(unread.run.key(), unread.offset, unread.isOver());
        }
        if (isSilent && !query.isOver()) {
            askAt = alarm.now() + RETRY_PAUSE;
            wake();
        } else {
            pending = Optional.of(new PendingQuery(unread, query, alarm.now(), call(query.to(worker))));
        }
    }

    private CompletableFuture<OutputPage> call(CallRequest request) {

        CompletableFuture<CallReply> reply;
        try {
            reply = host.calls().requestAsync(request, bytes -> bytes <= 2 * OutputPage.MAX_WEIGHT);
        } catch (ClientClosedException e) {
            return new CompletableFuture<>(); // the queue is closed next, which tells the program
        }
        CompletableFuture<OutputPage> page = reply.thenApply(whole -> OutputPage.parse(whole.bytes()));
        var unused = page.whenComplete((answer, failure) -> {
            reply.cancel(false);
            wake();
        });
        return page;
    }

    private void take(PendingQuery asked) {
        OutputPage page;
        try {
            page = asked.answer().join();
        } catch (CompletionException e) {
            failed(asked, Objects.requireNonNullElse(e.getCause(), e));
            return;
        }
        silentAt.remove(asked.of().run.worker());
        askAt = page.isLast() ? 0 : asked.askedAt() + PAGE_PAUSE;
        synchronized (live) {
            if (!isFinished) {
                add(asked.of(), page);
            }
        }
    }

    @GuardedBy("live")
    private void add(UnreadRun unread, OutputPage page) {
        if (page.offset() != unread.offset) {
            parts.markLoss(unread.run);
        }
        page.parts().forEach(part -> parts.add(part, unread.run));
        unread.offset = page.offset() + page.parts().size();
        unread.pagesAfterEnd += unread.isOver() ? 1 : 0;
        if (page.isLast() && page.isKnown()) {
            runs.removeFirst();
        } else if (page.isLast() || unread.pagesAfterEnd > MAX_PAGES_AFTER_END) {
            skip(unread, unread.offset > 0);
        }
    }

    private void failed(PendingQuery asked, Throwable failure) {
        UnreadRun unread = asked.of();
        WriterId worker = unread.run.worker();
        boolean isUnoffered =
                failure instanceof CallException e && e.code().equals(CallException.NO_WORKER) && !offersOutput(worker);
        askAt = asked.askedAt() + RETRY_PAUSE;
        if (!live.isListening() || failure.getCause() instanceof UnreachableException) {
            return; // an outage of this client says nothing about the worker
        }
        synchronized (live) {
            if (isUnoffered && unread.offset == 0) {
                silentAt.put(worker, asked.askedAt());
            } else if (asked.query().isOver()
                    && (runs.isFirstSuperseded() || alarm.now() - unread.endedAt >= PATIENCE)) {
                skip(unread, /* hasEmitted= */ true);
            }
        }
    }

    /** Gives up the first run. One that seems silent may only have expired, if it ended long ago. */
    @GuardedBy("live")
    private void skip(UnreadRun unread, boolean hasEmitted) {
        if (hasEmitted) {
            parts.markLoss(unread.run);
        } else if (unread.hadParked || alarm.now() - unread.endedAt >= OutputStore.KEEP_TIME.toNanos()) {
            parts.markGap();
        }
        runs.removeFirst();
    }
}
