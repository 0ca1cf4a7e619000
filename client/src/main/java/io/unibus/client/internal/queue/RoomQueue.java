package io.unibus.client.internal.queue;

import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.chain.OwnRights;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.job.JobEngine;
import io.unibus.client.internal.job.SlotWatch;
import io.unibus.client.internal.queue.cron.CronLine;
import io.unibus.client.internal.queue.cron.CronText;
import io.unibus.client.internal.queue.ledger.DoneJob;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSchedule;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.CheckpointKeeper;
import io.unibus.client.internal.queue.log.EndedJobs;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueCheckpoints;
import io.unibus.client.internal.queue.log.QueueFiles;
import io.unibus.client.internal.queue.log.QueueFrameOpener;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.QueueReader;
import io.unibus.client.internal.queue.log.QueueWriter;
import io.unibus.client.internal.queue.output.QueueOutput;
import io.unibus.client.internal.queue.question.OpenQuestions;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.worker.LeaseWatch;
import io.unibus.client.internal.queue.worker.QueueWorkers;
import io.unibus.client.internal.queue.worker.ScheduleTicker;
import io.unibus.client.internal.receive.LaneFollower;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSchedule;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.QueueStats;
import io.unibus.client.job.RoomValues;
import io.unibus.protocol.MalformedException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The jobs of a queue. It begins with their first use. Thread-safe; closed by its room. */
public final class RoomQueue implements JobEngine {
    private static final Pattern ID_FORM = Pattern.compile("[0-9a-f]{6,32}");

    /** A full queue would apply the removal of a schedule, and then refuse the new one. */
    private static final double MAX_FULLNESS_TO_REPLACE = 0.75;

    private final QueueLog log;
    private final LiveLedger live;
    private final QueueFrameOpener frames;
    private final CheckpointKeeper keeper;
    private final QueueWorkers workers;
    private final QueueResults results;
    private final QueueViews views;
    private final QueueIdling idling;
    private final ValueWatches watches;
    private final SpaceReserve reserve;
    private final QueueOutput output;
    private final OpenQuestions questions;

    public RoomQueue(QueueHost host) {
        this.frames = new QueueFrameOpener(host.epochs());
        QueueCheckpoints checkpoints = new QueueCheckpoints(host, frames);
        this.live = new LiveLedger(host, checkpoints);
        QueueReader reader = new QueueReader(host, live, frames, checkpoints);
        QueueWriter writer = new QueueWriter(host, live, reader);
        this.log = new QueueLog(
                host,
                live,
                reader,
                writer,
                new FrameCache(host, live, frames),
                new EndedJobs(host, live, frames, checkpoints),
                new QueueFiles(host, live, writer.id()),
                frames.members());
        this.keeper = new CheckpointKeeper(host, live, reader, writer, checkpoints);
        this.output = new QueueOutput(log);
        this.workers = new QueueWorkers(log, output);
        this.results = new QueueResults(log);
        this.views = new QueueViews(log);
        this.watches = new ValueWatches(log);
        this.reserve = new SpaceReserve(log);
        this.questions = new OpenQuestions(log);
        this.idling = new QueueIdling(log, () -> isInUse() || !workers.isIdle() || output.isFollowing());
        writer.takeFrom(workers);
        // The caches come first, since the others read them. The writer comes last, and so sends what the others have
        // written.
        live.observe(List.of(
                log.records(),
                log.ended(),
                log.files(),
                results,
                watches,
                workers,
                output,
                new LeaseWatch(log, job -> workers.worksOn(job.source()) || (isWaitedFor(job) && mayEvict(job))),
                new ScheduleTicker(log, workers),
                new QueueUpkeep(log, keeper, this::isInUse),
                keeper,
                idling,
                writer));
    }

    /** Returns whether this client waits for a job or an ancestor of it, or would run one of those. */
    private boolean isWaitedFor(LedgerJob job) {
        return log.live().state().lineOf(job).stream()
                .anyMatch(one -> results.isAwaited(one) || workers.worksOn(one.source()));
    }

    private boolean mayEvict(LedgerJob job) {
        OwnRights own = log.host().epochs().ownRights();
        return own.granted().mayServe(job.terms().service())
                || (!own.onlyReads() && job.source().submitter().equals(own.self()));
    }

    private boolean isInUse() {
        return workers.hasServices()
                || results.isAnyAwaited()
                || watches.isAnyOpen()
                || !log.writer().isIdle();
    }

    @Override
    public LaneFollower follower() {
        return log.reader();
    }

    @Override
    public void start() {
        log.reader().start();
    }

    @Override
    public void chainFetched() {
        live.wake();
    }

    /** {@inheritDoc} A ledger knows a link only once a batch names it, so this writes an empty one. */
    @Override
    public void applyRights() {
        idling.awaitStart();
        var unused = log.writer().writeAndAwait(new PendingWrite());
    }

    @Override
    public boolean isQueue() {
        return true;
    }

    @Override
    public boolean hasFlows() {
        return log.host().hasFlows();
    }

    @Override
    public RoomValues values() {
        return new QueueValues(log, idling, watches, reserve);
    }

    @Override
    public JobHandle submit(JobRequest request) {
        QueueRecord.Submit record = recordOf(request);
        return handleOf(request, write(PendingWrite.of(record), record.content()));
    }

    /** Writes records, and deletes the file of the last one's content if that is certainly not needed. */
    private PendingWrite.Effect write(PendingWrite write, QueueContent content) {
        idling.awaitStart();
        List<PendingWrite.Effect> effects = log.writer().writeAndAwait(write);
        PendingWrite.Effect effect = effects.get(effects.size() - 1);
        if (effect.verdict().kind() != RecordVerdict.Kind.APPLIED) {
            log.files().discard(content);
        }
        return effect;
    }

    /** Returns the record of a job, after it has uploaded a large content. */
    private QueueRecord.Submit recordOf(JobRequest request) {
        log.host().epochs().ownRights().requireCall(request.service());
        requireTime();
        QueueContent content = log.files().store(request, BoundedWaits.TIMEOUT);
        return JobRequests.toRecord(request, content, log.host().runtime().instant());
    }

    private void requireTime() {
        if (!log.host().knowsTime()) {
            log.reader().awaitEnd();
            if (!log.host().knowsTime()) {
                throw new UnreachableException(
                        "nothing was written to queue " + log.host().epochs().room()
                                + ", since the clocks of this host and of the node differ by more than 5 minutes: set them");
            }
        }
    }

    private static boolean isSmall(JobRequest request) {
        return !QueueFiles.needsFile(request);
    }

    @Override
    public List<JobHandle> submitAll(List<JobRequest> requests) {
        List<JobRequest> all = List.copyOf(requests);
        // Only its headers can make a job too large, which must show before the first is stored.
        all.stream()
                .filter(request -> isSmall(request) && !request.headers().isEmpty())
                .map(this::recordOf)
                .forEach(PendingWrite::of);
        List<JobHandle> accepted = new ArrayList<>();
        try {
            idling.awaitStart();
            while (accepted.size() < all.size()) {
                if (!isSmall(all.get(accepted.size()))) {
                    accepted.add(submit(all.get(accepted.size())));
                    continue;
                }
                PendingWrite write = new PendingWrite();
                int bytes = log.writer().sharedBytes();
                int next = accepted.size();
                while (next < all.size() && isSmall(all.get(next)) && write.offer(recordOf(all.get(next)), bytes)) {
                    next++;
                }
                log.writer()
                        .writeAndAwait(write)
                        .forEach(effect -> accepted.add(handleOf(all.get(accepted.size()), effect)));
            }
        } catch (ClientException e) {
            throw new BulkSubmitException(accepted, e);
        }
        return accepted;
    }

    private JobHandle handleOf(JobRequest request, PendingWrite.Effect effect) {
        boolean isNew = QueueRefusals.isApplied(log, effect.verdict());
        BinaryId id = effect.verdict().jobs().get(0);
        LedgerJob job = effect.job().orElseGet(() -> doneJob(id, request));
        return new QueueHandle(log, results, views, idling, output, reserve, job, !isNew);
    }

    /** Finds the done job that a submission has repeated. It does not fail, since the other jobs of its batch are stored. */
    private LedgerJob doneJob(BinaryId id, JobRequest request) {
        try {
            return log.ended().findInLog(id).orElseGet(() -> {
                LedgerJob trimmed = log.ended()
                        .findByResult(id, Optional.of(JobRequests.termsOf(request)))
                        .orElseGet(() -> outlineOf(id, request));
                log.ended().remember(trimmed);
                return trimmed;
            });
        } catch (ClientException e) {
            return outlineOf(id, request);
        }
    }

    private LedgerJob outlineOf(BinaryId id, JobRequest request) {
        synchronized (live) {
            DoneJob done = live.state()
                    .doneJob(id)
                    .orElseGet(() -> new DoneJob(
                            id,
                            Optional.empty(),
                            Optional.empty(),
                            0,
                            log.host().runtime().millis()));
            return LedgerJob.of(done, log.writer().id().sender(), JobRequests.termsOf(request));
        }
    }

    @Override
    public Optional<JobHandle> find(String id) {
        idling.awaitStart();
        String digits = id.toLowerCase(Locale.ROOT);
        if (!ID_FORM.matcher(digits).matches()) {
            return Optional.empty();
        }
        Optional<LedgerJob> job =
                digits.length() == BinaryId.DIGITS ? find(BinaryId.parse(digits)) : findByPrefix(digits);
        synchronized (live) {
            return job.filter(views::isKept)
                    .map(found -> new QueueHandle(log, results, views, idling, output, reserve, found, false));
        }
    }

    private Optional<LedgerJob> find(BinaryId id) {
        return log.ended()
                .known(id)
                .or(() -> idling.atEnd(state -> state.job(id)))
                .or(() -> log.ended().find(id));
    }

    private Optional<LedgerJob> findByPrefix(String digits) {
        Predicate<LedgerJob> matches = job -> job.id().toString().startsWith(digits);
        List<LedgerJob> found = idling.atEnd(
                state -> state.jobs().stream().filter(matches).limit(2).toList());
        found = found.isEmpty() ? log.ended().latest(matches, 1, 2) : found;
        found = found.isEmpty() ? findByResults(digits) : found;
        if (found.size() > 1) {
            throw new ProblemException(
                    409,
                    "job-ambiguous",
                    "Both " + found.get(0).id() + " and " + found.get(1).id() + " begin with " + digits
                            + ". Give more of the id.");
        }
        return found.stream().findFirst();
    }

    private List<LedgerJob> findByResults(String digits) {
        List<BinaryId> ids = idling.atEnd(state -> state.doneJobs().stream()
                .map(DoneJob::id)
                .filter(id -> id.toString().startsWith(digits))
                .toList());
        return ids.stream()
                .flatMap(id -> log.ended().findByResult(id, Optional.empty()).stream())
                .toList();
    }

    @Override
    public List<JobInfo> list() {
        return idling.atEnd(state ->
                state.jobs().stream().filter(views::isKept).map(views::infoOf).toList());
    }

    @Override
    public List<JobDetails> list(Set<JobPhase> phases, int limit) {
        if (limit < 0) {
            throw new MalformedException("limit", "the limit of a list cannot be negative");
        }
        Predicate<LedgerJob> matches = job -> views.isKept(job) && phases.contains(views.phaseOf(job));
        List<JobDetails> found = new ArrayList<>(idling.atEnd(state -> state.jobs().stream()
                .filter(matches)
                .limit(limit)
                .map(views::detailsOf)
                .toList()));
        if (phases.contains(JobPhase.DONE) || phases.contains(JobPhase.CANCELLED)) {
            Set<BinaryId> listed =
                    found.stream().map(job -> BinaryId.parse(job.info().id())).collect(Collectors.toSet());
            int left = limit - found.size();
            log.ended()
                    .latest(matches.and(job -> !listed.contains(job.id())), left, left)
                    .forEach(job -> found.add(views.detailsOf(job)));
        }
        return found;
    }

    @Override
    public List<OpenQuestion> questions() {
        idling.noteUse();
        return questions.list();
    }

    @Override
    public QueueStats stats() {
        return idling.atEnd(views::statsOf);
    }

    @Override
    public JobSchedule schedule(String name, String cron, ZoneId zone, JobRequest request) {
        log.host().epochs().ownRights().requireCall(request.service());
        if (request.delay().isPresent() || request.at().isPresent()) {
            throw new MalformedException(
                    "schedule", "its jobs cannot have a delay or a time, since the cron line sets their times");
        }
        requireTime();
        Instant now = log.host().runtime().instant();
        CronText stored = CronText.ofTyped(cron, zone);
        Instant first = CronLine.parse(QueueLimits.requireName("cron", stored.line()), stored.zone())
                .after(now)
                .orElseThrow(() -> new MalformedException("cron", "the line never ticks again"));
        QueueContent content = log.files().store(request, BoundedWaits.TIMEOUT);
        QueueRecord.Schedule record = new QueueRecord.Schedule(
                name, stored.line(), stored.zone(), JobRequests.toRecord(request.at(first), content, now));
        boolean unused =
                QueueRefusals.isApplied(log, write(replacing(record), content).verdict());
        return idling.atEnd(state ->
                        Optional.ofNullable(state.schedules().get(name)).map(views::scheduleOf))
                .orElseThrow(() ->
                        new OutcomeUnknownException("the schedule was stored, and a member has removed it at once"));
    }

    /** Removes the stored schedule first if a wrong clock has put off its next tick, which the ledger would keep. */
    private PendingWrite replacing(QueueRecord.Schedule record) {
        PendingWrite alone = PendingWrite.of(record);
        idling.awaitStart();
        synchronized (live) {
            LedgerSchedule old = live.state().schedules().get(record.name());
            if (old == null
                    || live.state().space().fullness() > MAX_FULLNESS_TO_REPLACE
                    || !ScheduleTicker.isPutOff(old, log.host().runtime().instant())) {
                return alone;
            }
        }
        PendingWrite both = PendingWrite.of(new QueueRecord.Unschedule(record.name()));
        return both.offer(record, QueueBatch.MAX_RECORD_BYTES) ? both : alone;
    }

    @Override
    public List<JobSchedule> schedules() {
        return idling.atEnd(state ->
                state.schedules().values().stream().map(views::scheduleOf).toList());
    }

    @Override
    public Optional<JobRequest> scheduledRequest(String name) {
        return idling.atEnd(state -> Optional.ofNullable(state.schedules().get(name)))
                .flatMap(schedule -> BoundedWaits.awaitRead(
                                log.host().runtime(),
                                log.records().read(schedule.source().record()),
                                "schedule " + name,
                                results::isReading)
                        .flatMap(signed -> JobRequests.fromSchedule(
                                schedule, signed, log.host().files())));
    }

    @Override
    public boolean unschedule(String name) {
        idling.awaitStart();
        return QueueRefusals.write(log, new QueueRecord.Unschedule(name));
    }

    @Override
    public ServiceHandle work(ServiceOffer offer, JobHandler handler) {
        live.requireOpen();
        idling.noteUse();
        return workers.add(offer, SlotWatch.around(log.host().runtime(), results, offer, handler));
    }

    @Override
    public void leave() {
        workers.leave();
        keeper.leave();
        live.wake();
    }

    @Override
    public boolean isIdle() {
        synchronized (live) {
            return live.isClosed()
                    || (workers.isIdle()
                            && log.writer().isIdle()
                            && keeper.isIdle()
                            && log.files().isIdle()
                            && output.isIdle());
        }
    }

    @Override
    public void handBack() {
        workers.handBack();
    }

    @Override
    public boolean hasHandedBack() {
        synchronized (live) {
            return !live.isListening()
                    || (workers.holdsNothing() && log.writer().isIdle());
        }
    }

    @Override
    public void close(ClientException reason) {
        live.close(reason);
        workers.handBack();
        log.reader().close();
        log.writer().close(reason);
        log.records().close(reason);
        results.close(reason);
        watches.close();
        output.close();
        frames.close();
    }
}
