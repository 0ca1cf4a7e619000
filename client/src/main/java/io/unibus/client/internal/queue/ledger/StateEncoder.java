package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Encodes the state of a ledger. Equal states have equal bytes. */
final class StateEncoder {
    /** The states of the jobs in a ledger, by their codes. */
    static final List<LedgerJob.Status> STATUS_CODES =
            List.of(LedgerJob.Status.WAITING, LedgerJob.Status.RUNNING, LedgerJob.Status.FAILED);

    static final List<JobUndo.Stage> UNDO_CODES = List.of(JobUndo.Stage.values());

    /** Added to the code of a job that has a parent or a flow. All others are encoded as in a queue without flows. */
    static final int WITH_FLOW = 3;

    private final BinaryOutput out = new BinaryOutput();
    private final Map<Endpoint, Integer> endpoints = new HashMap<>();
    private final Map<String, Integer> services = new HashMap<>();

    private final boolean hasSecondRules;

    private StateEncoder(boolean hasSecondRules) {
        this.hasSecondRules = hasSecondRules;
    }

    static byte[] encode(LedgerState state) {
        return new StateEncoder(state.hasSecondRules).write(state);
    }

    private byte[] write(LedgerState state) {
        out.number(state.position)
                .number(state.link)
                .list(state.cuts, cut -> out.number(cut.position()).id(cut.id()))
                .list(state.writers.values(), this::writer)
                .list(state.services.entrySet(), service -> service(service.getKey(), service.getValue()))
                .list(state.space.positions(), position -> out.number(position).number(state.space.chargeOf(position)))
                .list(state.schedules.values(), this::schedule)
                .list(
                        state.jobs.values().stream()
                                .sorted(SubmitterBacklog.BY_AGE)
                                .toList(),
                        this::job)
                .list(state.done.values(), job -> doneJob(job, state.guestKeys.done.contains(job)));
        if (state.lastVersion > 0 || hasSecondRules) {
            out.number(state.lastVersion).list(state.values.values(), this::value);
        }
        if (hasSecondRules) {
            state.services.values().forEach(this::pauseAndTenants);
            state.archive.write(out, author -> shared(endpoints, author, out::endpoint));
        }
        return out.toBytes();
    }

    private void pauseAndTenants(LedgerService service) {
        out.optional(service.pause, pause -> {
            shared(endpoints, pause.member(), out::endpoint);
            out.number(pause.since());
        });
        out.list(service.tenants.all(), tenant -> {
            out.text(tenant.name).number(tenant.restsUntil);
            entries(tenant.rate);
        });
    }

    private void entries(RateWindow rate) {
        out.list(rate.entries, entry -> out.number(entry.end()).number(entry.count()));
    }

    private <T> void shared(Map<T, Integer> ranks, T value, Consumer<T> writer) {
        Integer rank = ranks.putIfAbsent(value, ranks.size() + 1);
        out.number(rank == null ? 0 : rank);
        if (rank == null) {
            writer.accept(value);
        }
    }

    private void writerId(WriterId writer) {
        shared(endpoints, writer.sender(), out::endpoint);
        out.number(writer.number());
    }

    private void writer(LedgerWriter writer) {
        writerId(writer.id());
        out.number(writer.lastBatch)
                .number(writer.lastPosition)
                .number(writer.notedJobs)
                .number(writer.notedSuspects);
    }

    private void service(String name, LedgerService service) {
        shared(services, name, out::text);
        out.number(service.doneTotal)
                .number(service.failedTotal)
                .number(service.cancelledTotal)
                .number(service.lastEnded);
        entries(service.rate);
    }

    private void reference(RecordRef record) {
        out.id(record.id()).number(record.position()).optional(record.file(), out::id);
    }

    private void source(JobSource source) {
        shared(endpoints, source.submitter(), out::endpoint);
        shared(services, source.terms().service(), out::text);
        source.terms().write(out);
        reference(source.record());
    }

    private void schedule(LedgerSchedule schedule) {
        out.text(schedule.name()).text(schedule.cron()).text(schedule.zone()).number(schedule.next());
        source(schedule.source());
    }

    private void job(LedgerJob job) {
        source(job.source());
        out.text(job.schedule());
        if (!job.schedule().isEmpty()) {
            out.id(job.id());
        }
        boolean hasFlow = job.origin().isPresent() || !job.flow.isEmpty();
        out.number(job.submitted()).number((long) STATUS_CODES.indexOf(job.status) + (hasFlow ? WITH_FLOW : 0));
        if (hasFlow) {
            out.optional(
                    job.origin(),
                    origin -> out.id(origin.parent()).text(origin.name()).number(origin.token()));
        }
        out.number(job.due);
        out.flag(job.isReady).flag(job.isCancelling).flag(job.hasStepped);
        out.number(job.attempts).number(job.maxAttempts).number(job.token).number(job.tolerance);
        out.optional(job.worker, this::writerId)
                .text(job.progress)
                .number(job.ended)
                .text(job.code);
        if (hasSecondRules) {
            marks(job);
        }
        out.list(job.steps, step -> {
            out.text(step.name());
            reference(step.value());
        });
        out.list(
                job.failures,
                failure -> out.number(failure.attempt())
                        .number(failure.time())
                        .text(failure.code())
                        .text(failure.text()));
        if (hasFlow) {
            out.number(job.flow.threshold)
                    .text(job.flow.label)
                    .list(job.flow.children(), this::child)
                    .list(job.flow.signals(), this::signal);
        }
    }

    private void marks(LedgerJob job) {
        out.flag(job.isKeyShared)
                .flag(job.isAsleep)
                .optional(job.cancelledBy, member -> shared(endpoints, member, out::endpoint))
                .number(job.acceptedAt)
                .number(job.uncountedAttempts)
                .optional(Optional.of(job.retries).filter(any -> !any.equals(JobRetries.NONE)), any -> any.write(out))
                .number(UNDO_CODES.indexOf(job.undo.stage()));
        if (job.undo.hasBegun()) {
            out.text(job.undo.cause()).number(job.undo.attempts()).number(job.undo.maxAttempts());
        }
        if (!job.isOpen()) {
            out.number(job.endPosition).number(job.laterEnds);
        }
    }

    private void child(LedgerChild child) {
        out.text(child.name()).number(child.origin().token());
        shared(services, child.service(), out::text);
        out.number(child.retries())
                .number(child.attempt())
                .text(child.code())
                .optional(child.result(), this::reference);
    }

    private void signal(LedgerSignal signal) {
        out.text(signal.name());
        shared(endpoints, signal.sender(), out::endpoint);
        reference(signal.record());
    }

    private void value(LedgerValue value) {
        out.text(value.name()).number(value.version());
        shared(endpoints, value.writer(), out::endpoint);
        reference(value.record());
    }

    private void doneJob(DoneJob job, boolean isOfGuest) {
        out.id(job.id())
                .optional(job.key(), out::id)
                .optional(job.file(), out::id)
                .number(job.position())
                .number(job.ended());
        if (hasSecondRules) {
            out.flag(isOfGuest);
        }
    }
}
