package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.message.MessageLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Decodes the state of a ledger. A member may have made it up, so it refuses what the rules could not work on. */
final class StateDecoder {
    private final BinaryInput in;
    private final LedgerState state;
    private final List<Endpoint> endpoints = new ArrayList<>();
    private final List<String> services = new ArrayList<>();
    private final Map<Long, Integer> charges = new HashMap<>();

    private StateDecoder(HistoryPolicy policy, byte[] bytes) {
        this.in = new BinaryInput(ByteBuffer.wrap(bytes));
        this.state = new LedgerState(policy);
    }

    /** @throws MalformedException when the bytes are no state */
    static LedgerState decode(HistoryPolicy policy, boolean hasSecondRules, byte[] bytes) {
        LedgerState state = new StateDecoder(policy, bytes).read(hasSecondRules);
        require(Arrays.equals(StateEncoder.encode(state), bytes), "it has a repeated, unused or misplaced part");
        return state;
    }

    static long linkOf(byte[] bytes) {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(bytes));
        in.number(); // skips the position
        return in.number();
    }

    private LedgerState read(boolean hasSecondRules) {
        state.hasSecondRules = hasSecondRules;
        state.position = in.number();
        state.link = in.number();
        in.repeat(this::cut);
        in.repeat(this::writer);
        repeatWithinWeight(this::service);
        in.repeat(() -> charges.put(in.number(), in.count()));
        repeatWithinWeight(this::schedule);
        repeatWithinWeight(this::job);
        in.repeat(() -> state.add(
                new DoneJob(in.id(), in.optional(in::id), in.optional(in::id), in.number(), in.time()),
                hasSecondRules && in.flag()));
        if (!in.isAtEnd()) {
            state.lastVersion = in.number();
            require(state.lastVersion < 1L << 52, "its versions could run out");
            repeatWithinWeight(this::value);
        }
        if (hasSecondRules) {
            state.services.values().forEach(this::pauseAndTenants);
            state.archive.read(in, () -> shared(endpoints, in::endpoint), state.position);
        }
        in.requireEnd();
        state.jobs.values().forEach(this::requireFamily);
        return state;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw BinaryInput.malformed(otherwise);
        }
    }

    private <T> T shared(List<T> known, Supplier<T> reader) {
        int rank = in.count(known.size());
        if (rank == 0) {
            known.add(reader.get());
        }
        return known.get((rank == 0 ? known.size() : rank) - 1);
    }

    private void cut() {
        QueueCut cut = new QueueCut(in.number(), in.id());
        boolean ascends = state.cuts.isEmpty() || state.lastCut().position() < cut.position();
        state.cuts.add(cut);
        require(
                ascends && cut.position() < state.position && state.cuts.size() < QueueLedger.MAX_CUTS,
                "its cuts are too many or out of order");
    }

    /** Reads a list whose items have a weight, and stops before they take more memory than a right state does. */
    private void repeatWithinWeight(Runnable reader) {
        in.repeat(() -> {
            reader.run();
            require(state.space.weight() <= state.sizes().stateBytes(), "it weighs more than the queue allows");
        });
    }

    private WriterId writerId() {
        return new WriterId(shared(endpoints, in::endpoint), in.number());
    }

    private void writer() {
        LedgerWriter writer = new LedgerWriter(writerId());
        writer.lastBatch = in.number();
        writer.lastPosition = in.number();
        writer.notedJobs = in.count();
        writer.notedSuspects = in.count();
        state.writers.put(writer.id(), writer);
    }

    private void service() {
        LedgerService service = state.addService(MessageLimits.requireService(shared(services, in::text)));
        service.doneTotal = in.number();
        service.failedTotal = in.number();
        service.cancelledTotal = in.number();
        service.lastEnded = in.time();
        service.rate.entries.addAll(entries(LedgerService.RATE_RESOLUTION, QueueLimits.MAX_RATE));
    }

    private List<RateWindow.Entry> entries(int resolution, int maxCount) {
        List<RateWindow.Entry> entries = new ArrayList<>();
        for (int left = in.count(RateWindow.maxEntries(resolution)); left > 0; left--) {
            entries.add(new RateWindow.Entry(in.number(), in.count(maxCount)));
        }
        return entries;
    }

    private void pauseAndTenants(LedgerService service) {
        service.pause = in.optional(() -> new ServicePause(shared(endpoints, in::endpoint), in.time()));
        // The restarts of evicted jobs can exceed any rate.
        repeatWithinWeight(() -> service.tenants.restore(
                in.text(), in.number(), entries(LedgerTenant.RATE_RESOLUTION, Integer.MAX_VALUE)));
    }

    private RecordRef reference() {
        return new RecordRef(in.id(), in.number(), in.optional(in::id));
    }

    private int chargeOf(RecordRef record) {
        int charge = charges.getOrDefault(record.position(), 0);
        require(
                charge > 0 && record.position() > 0 && record.position() <= state.position,
                "it needs a frame that is not pinned");
        return charge;
    }

    private JobSource source() {
        JobSource source = new JobSource(
                shared(endpoints, in::endpoint), JobTerms.read(shared(services, in::text), in), reference());
        require(state.hasSecondRules || !source.terms().needsSecondRules(), "it has terms that its link lacks");
        return source;
    }

    private void schedule() {
        LedgerSchedule schedule = new LedgerSchedule(
                QueueLimits.requireName("schedule", in.text()), in.text(), in.text(), in.time(), source());
        state.add(schedule, chargeOf(schedule.source().record()));
    }

    private void job() {
        JobSource source = source();
        String schedule = in.text();
        BinaryId id = schedule.isEmpty() ? source.record().id() : in.id();
        long submitted = in.time();
        int code = in.count(2 * StateEncoder.WITH_FLOW - 1);
        boolean hasFlow = code >= StateEncoder.WITH_FLOW;
        LedgerJob job = hasFlow && in.flag()
                ? new LedgerJob(new ChildOrigin(in.id(), in.text(), in.number()), source, submitted)
                : new LedgerJob(id, source, schedule, submitted);
        require(!state.jobs.containsKey(job.id()), "it has a job twice");
        require(
                schedule.isEmpty()
                        || job.id()
                                .equals(new QueueRecord.Tick(
                                                schedule, source.record().id(), job.submitted(), 0)
                                        .job()),
                "the job of a tick has another id");
        job.status = StateEncoder.STATUS_CODES.get(code % StateEncoder.WITH_FLOW);
        job.due = in.time();
        job.isReady = in.flag();
        job.isCancelling = in.flag();
        job.hasStepped = in.flag();
        job.attempts = in.count();
        job.maxAttempts = in.count();
        job.token = in.number();
        job.tolerance = in.count();
        job.worker = in.optional(this::writerId);
        job.progress = QueueLimits.requireProgress(in.text());
        job.ended = in.time();
        job.code = job.isOpen() ? in.text() : MessageLimits.requireCode(in.text());
        if (state.hasSecondRules) {
            marks(job);
        } else {
            job.uncountedAttempts = Math.max(0, job.maxAttempts - job.terms().attempts());
        }
        state.add(job, chargeOf(source.record()));
        if (job.status == LedgerJob.Status.RUNNING) {
            require(
                    job.attempts > 0
                            && job.worker.filter(state.writers::containsKey).isPresent(),
                    "a running job has no holder");
            state.writer(job.worker.orElseThrow()).hold(job);
        }
        repeatWithinWeight(() -> {
            LedgerJob.Step step = new LedgerJob.Step(in.text(), reference());
            state.add(job, step, chargeOf(step.value()));
        });
        repeatWithinWeight(() -> state.add(
                job, new LedgerJob.Failure(in.count(), in.time(), MessageLimits.requireCode(in.text()), in.text())));
        if (hasFlow) {
            flow(job);
        }
    }

    private void marks(LedgerJob job) {
        job.isKeyShared = in.flag();
        job.isAsleep = in.flag();
        job.cancelledBy = in.optional(() -> shared(endpoints, in::endpoint));
        job.acceptedAt = in.number();
        job.uncountedAttempts = in.count();
        job.retries = in.optional(() -> JobRetries.read(in)).orElse(JobRetries.NONE);
        job.undo = JobUndo.at(StateEncoder.UNDO_CODES.get(in.count(StateEncoder.UNDO_CODES.size() - 1)));
        if (job.undo.hasBegun()) {
            String cause = in.text();
            job.undo = new JobUndo(
                    job.undo.stage(),
                    cause.isEmpty() ? cause : MessageLimits.requireCode(cause),
                    in.count(),
                    in.count());
        }
        if (!job.isOpen()) {
            job.endPosition = in.number();
            job.laterEnds = in.count();
        }
    }

    private void flow(LedgerJob job) {
        int maxThreshold =
                state.hasSecondRules ? QueueRecord.Wait.MAX_THRESHOLD : QueueRecord.Wait.MAX_THRESHOLD_OF_FIRST_RULES;
        state.setWait(job, in.count(maxThreshold), QueueLimits.requireProgress(in.text()));
        repeatWithinWeight(() -> {
            ChildOrigin origin = new ChildOrigin(job.id(), in.text(), in.number());
            LedgerChild child = LedgerChild.open(origin, shared(services, in::text), in.count())
                    .ended(in.count(), in.text(), in.optional(this::reference));
            if (!child.code().isEmpty()) {
                MessageLimits.requireCode(child.code());
            }
            state.put(job, child, child.result().map(this::chargeOf).orElse(0));
        });
        repeatWithinWeight(() -> {
            LedgerSignal signal = new LedgerSignal(in.text(), shared(endpoints, in::endpoint), reference());
            state.add(job, signal, chargeOf(signal.record()));
        });
        require(
                job.flow.children().size() <= state.maxChildren()
                        && job.flow.signals().size() <= QueueLimits.MAX_SIGNALS,
                "a job has too many children or signals");
    }

    /** Requires that the entries of a job agree with its children. Their ids are digests of its own, so they form no cycle. */
    private void requireFamily(LedgerJob job) {
        require(state.lineOf(job).size() <= QueueLimits.MAX_DEPTH, "a child has too many ancestors");
        for (LedgerChild entry : job.flow.children()) {
            require(
                    state.jobOf(entry)
                            .map(child -> (child.isOpen() == entry.isOpen() || (child.isOpen() && child.isUndoing()))
                                    && entry.result().isEmpty())
                            .orElse(!entry.isOpen()),
                    "a child differs from its entry");
        }
    }

    private void value() {
        LedgerValue value = new LedgerValue(
                QueueLimits.requireName("value", in.text()), in.number(), shared(endpoints, in::endpoint), reference());
        require(
                value.version() > 0 && value.version() <= state.lastVersion,
                "a value has a version that no put has made");
        state.add(value, chargeOf(value.record()));
    }
}
