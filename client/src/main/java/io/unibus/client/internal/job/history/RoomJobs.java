package io.unibus.client.internal.job.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.job.JobEngine;
import io.unibus.client.internal.job.LeaseClock;
import io.unibus.client.internal.job.SlotWatch;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.receive.HistoryFollower;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.message.JobRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The jobs of an encrypted room with history. It begins with their first use. Thread-safe; closed by its room. */
public final class RoomJobs implements JobEngine {
    /** The time between two looks for records that the bus has not delivered, and for jobs that have expired. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final JobContext parts;
    private final LeaseClock clock;

    @GuardedBy("itself")
    private final JobLedger ledger;

    @GuardedBy("ledger")
    private final ExpiryWatch expiry;

    private final HistoryFollower history;
    private final RecordStore records;
    private final JobResults results;
    private final JobWorkers workers;
    private final AtomicBoolean hasAdvised = new AtomicBoolean();

    /** The jobs of this client that are on their way to the history, by ticket and by key. */
    @GuardedBy("ledger")
    private final Map<Long, CompletableFuture<JobEntry>> byTicket = new HashMap<>();

    @GuardedBy("ledger")
    private final Map<JobEntry.Key, CompletableFuture<JobEntry>> byKey = new HashMap<>();

    /** True if a message was read since the last look. Older ones may have left the history for it. */
    @GuardedBy("ledger")
    private boolean hasRead;

    @GuardedBy("ledger")
    private boolean isClosed;

    public RoomJobs(JobContext parts) {
        this.parts = parts;
        this.clock = new LeaseClock(parts.runtime(), this::wake);
        this.ledger = new JobLedger(parts.chain()::wasMember, this::ended);
        this.expiry = new ExpiryWatch(parts.subject(), parts.limits());
        this.history = parts.follower().apply(new LedgerFeed());
        this.records = new RecordStore(
                history, parts.publisher(), parts.runtime(), parts.signer().random());
        this.results = new JobResults(ledger, records, parts.runtime(), this::wake);
        this.workers = new JobWorkers(parts, clock, history, ledger, records, results);
    }

    @Override
    public HistoryFollower follower() {
        return history;
    }

    @Override
    public void start() {
        history.checkEnd();
        scheduleCheck();
    }

    private void scheduleCheck() {
        parts.runtime().schedule(CHECK_INTERVAL, () -> {
            synchronized (ledger) {
                if (isClosed) {
                    return;
                }
                if (results.isAnyAwaited() || workers.hasServices() || hasRead || expiry.isAnyAtRisk()) {
                    history.checkEnd();
                }
                hasRead = false;
            }
            warn();
            scheduleCheck();
        });
    }

    private void ended(JobEntry job) {
        synchronized (ledger) {
            expiry.ended(job, ledger.isCurrent());
        }
        results.ended(job);
    }

    private void warn() {
        List<String> warnings;
        synchronized (ledger) {
            warnings = ledger.isCurrent() ? expiry.takeWarnings(parts.runtime().instant()) : List.of();
        }
        warnings.forEach(warning -> ClientLog.warn("{0}", warning));
    }

    private void wake() {
        workers.wake();
    }

    private final class LedgerFeed implements HistoryFollower.Reader {
        @Override
        public void read(List<DecodedMessage> messages) {
            synchronized (ledger) {
                long now = clock.now();
                hasRead |= !messages.isEmpty();
                messages.forEach(message -> RecordStore.decode(message).ifPresent(one -> apply(message, one, now)));
                expiry.count(messages);
            }
            warn();
            wake();
        }

        @GuardedBy("ledger")
        private void apply(DecodedMessage message, JobRecord record, long now) {
            RecordOrigin origin = RecordOrigin.of(message);
            if (parts.chain().wasRemovedAfter(parts.signer().endpoint(), origin.link())) {
                return; // this member lacks the keys of its absence, in which the job may have ended
            }
            records.keep(origin, record, message.content().length());
            ledger.apply(origin, record, now);
            if (record instanceof JobRecord.Job job) {
                Optional<JobEntry> added = ledger.find(origin.id());
                if (added.isPresent() && !added.get().isOver()) {
                    expiry.watch(added.get(), parts.runtime().instant());
                }
                if (message.origin().isMine()) {
                    Optional.ofNullable(byTicket.get(job.ticket()))
                            .ifPresent(submission -> added.ifPresent(submission::complete));
                }
            }
        }

        @Override
        public void expired(long position) {
            change(locked -> locked.expireUpTo(position));
        }

        @Override
        public void reachedEnd() {
            change(JobLedger::reachedEnd);
        }

        @Override
        public void wentBack() {
            synchronized (ledger) {
                ledger.restart();
                expiry.restart();
            }
            wake();
        }

        private void change(Consumer<JobLedger> change) {
            synchronized (ledger) {
                change.accept(ledger);
            }
            warn();
            wake();
        }
    }

    @Override
    public JobHandle submit(JobRequest request) {
        refuseQueueOptions(request);
        adviseQueueOnce();
        Optional<JobEntry.Key> key =
                request.key().map(name -> new JobEntry.Key(parts.signer().endpoint(), request.service(), name));
        if (key.flatMap(this::submissionOf).isEmpty() && (key.isPresent() || !isCurrent())) {
            history.awaitEnd(BoundedWaits.TIMEOUT);
        }
        CompletableFuture<JobEntry> own = new CompletableFuture<>();
        Optional<CompletableFuture<JobEntry>> earlier = submitOnce(request, key, own);
        CompletableFuture<JobEntry> submission = earlier.orElse(own);
        int bytes = (int) request.content().size();
        if (!BoundedWaits.awaitWrite(
                parts.runtime(), submission, bytes, () -> history.liveSince().isPresent())) {
            throw notConfirmed("no node has confirmed it, and this client goes on trying ("
                    + parts.runtime().retries().describeOr("no receipt arrives") + ")");
        }
        return results.handleOf(BoundedWaits.valueOf(submission), earlier.isPresent());
    }

    private void adviseQueueOnce() {
        if (!hasAdvised.getAndSet(true)) {
            ClientLog.warn(
                    "room {0} is not a queue, so it drops a job that waits for {1}, and retries none after an error: create a queue with {2}",
                    parts.subject(), parts.limits().get().ageText(), QueueLimits.CREATE_QUEUE);
        }
    }

    /** Refuses what the records of a history cannot express. */
    private static void refuseQueueOptions(JobRequest request) {
        if (request.content().size() > JobRequest.MAX_BYTES) {
            throw new MalformedException(
                    "job",
                    "a job has at most " + JobRequest.MAX_BYTES
                            + " bytes in this room: use a queue, which stores larger ones as files");
        }
        refuseIf(request.delay().isPresent() || request.at().isPresent(), "delayed jobs");
        refuseIf(request.priority() != 0, "priorities");
        refuseIf(request.group().isPresent(), "groups");
        refuseIf(request.timeLimit().isPresent(), "time limits");
        refuseIf(request.backoff().isPresent(), "retries with backoff");
        refuseIf(!request.headers().isEmpty(), "headers of jobs");
    }

    private static void refuseIf(boolean isUsed, String feature) {
        if (isUsed) {
            throw QueueLimits.needsQueue(feature);
        }
    }

    private boolean isCurrent() {
        synchronized (ledger) {
            return ledger.isCurrent();
        }
    }

    private Optional<CompletableFuture<JobEntry>> submissionOf(JobEntry.Key key) {
        synchronized (ledger) {
            return ledger.find(key)
                    .map(CompletableFuture::completedFuture)
                    .or(() -> Optional.ofNullable(byKey.get(key)));
        }
    }

    /** Returns the earlier submission with the key. If there is none, it writes the job, and later completes {@code submission}. */
    private Optional<CompletableFuture<JobEntry>> submitOnce(
            JobRequest request, Optional<JobEntry.Key> key, CompletableFuture<JobEntry> submission) {
        JobRecord.Job job = new JobRecord.Job(
                records.newTicket(),
                request.service(),
                request.lease(),
                request.attempts(),
                request.key(),
                request.content().type(),
                request.content().bytes());
        long ticket = job.ticket();
        synchronized (ledger) {
            Optional<CompletableFuture<JobEntry>> earlier = key.flatMap(this::submissionOf);
            if (earlier.isPresent()) {
                return earlier;
            }
            byTicket.put(ticket, submission);
            key.ifPresent(name -> byKey.put(name, submission));
        }
        var unused = records.write(job).whenComplete((read, failure) -> {
            synchronized (ledger) {
                byTicket.remove(ticket);
                key.ifPresent(byKey::remove);
            }
            if (!submission.isDone()) {
                submission.completeExceptionally(
                        failure == null ? notConfirmed("the history does not show it") : failure);
            }
        });
        return Optional.empty();
    }

    private OutcomeUnknownException notConfirmed(String why) {
        return new OutcomeUnknownException(
                "it is unknown whether room " + parts.chain().room() + " has the job: " + why
                        + ". A job with a key can safely be submitted again",
                new IOException("no receipt"));
    }

    @Override
    public Optional<JobHandle> find(String id) {
        if (!isCurrent() || findRead(id).isEmpty()) {
            history.awaitEnd(BoundedWaits.TIMEOUT);
        }
        return findRead(id).map(job -> results.handleOf(job, false));
    }

    private Optional<JobEntry> findRead(String id) {
        synchronized (ledger) {
            return ledger.find(id);
        }
    }

    @Override
    public List<JobInfo> list() {
        history.awaitEnd(BoundedWaits.TIMEOUT);
        synchronized (ledger) {
            return ledger.all().stream().map(JobEntry::info).toList();
        }
    }

    @Override
    public ServiceHandle work(ServiceOffer offer, JobHandler handler) {
        refuseIf(offer.rateLimit().isPresent(), "rate limits");
        adviseQueueOnce();
        return workers.add(offer, SlotWatch.around(parts.runtime(), results, offer, handler));
    }

    @Override
    public void leave() {
        workers.leave();
    }

    @Override
    public boolean isIdle() {
        return workers.isIdle();
    }

    @Override
    public void close(ClientException reason) {
        synchronized (ledger) {
            isClosed = true;
        }
        workers.close();
        history.close(reason);
        results.close(reason);
    }
}
