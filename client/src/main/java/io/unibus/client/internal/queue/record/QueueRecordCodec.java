package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.protocol.MalformedException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Encodes single records. */
public final class QueueRecordCodec {
    private QueueRecordCodec() {}

    public static byte[] encode(QueueRecord record) {
        BinaryOutput out = new BinaryOutput();
        if (record instanceof QueueRecord.Submit job) {
            writeJob(out.number(1), job);
        } else if (record instanceof QueueRecord.Take take) {
            writeTake(out, take);
        } else if (record instanceof QueueRecord.Done done) {
            done.result().write(begin(out, 3, done));
        } else if (record instanceof QueueRecord.Fail fail) {
            begin(out, 4, fail)
                    .text(fail.code())
                    .text(fail.text())
                    .flag(fail.isFinal())
                    .number(fail.due());
        } else if (record instanceof QueueRecord.Release release) {
            begin(out, 5, release).number(release.due());
        } else if (record instanceof QueueRecord.Evict evict) {
            begin(out, 6, evict).number(evict.lastBatch());
        } else if (record instanceof QueueRecord.Step step) {
            step.value().write(begin(out, 7, step).text(step.name()));
        } else if (record instanceof QueueRecord.Progress progress) {
            begin(out, 8, progress).text(progress.text());
        } else if (record instanceof QueueRecord.Cancel cancel) {
            out.number(9).id(cancel.job());
        } else if (record instanceof QueueRecord.Retry retry) {
            out.number(10).id(retry.job());
        } else if (record instanceof QueueRecord.Forget forget) {
            out.number(11).id(forget.job());
        } else if (record instanceof QueueRecord.Schedule schedule) {
            writeJob(out.number(12).text(schedule.name()).text(schedule.cron()).text(schedule.zone()), schedule.job());
        } else if (record instanceof QueueRecord.Unschedule unschedule) {
            out.number(13).text(unschedule.name());
        } else if (record instanceof QueueRecord.Tick tick) {
            out.number(14)
                    .text(tick.name())
                    .id(tick.schedule())
                    .number(tick.time())
                    .number(tick.next());
        } else if (record instanceof QueueRecord.Sweep) {
            out.number(15);
        } else if (record instanceof QueueRecord.Spawn spawn) {
            writeJob(begin(out, 16, spawn).text(spawn.name()), spawn.child());
        } else if (record instanceof QueueRecord.Signal signal) {
            signal.content().write(out.number(17).id(signal.job()).text(signal.name()));
        } else if (record instanceof QueueRecord.Wait wait) {
            begin(out, 18, wait).number(wait.due()).number(wait.threshold()).text(wait.label());
        } else if (record instanceof QueueRecord.Value value) {
            out.number(19)
                    .text(value.name())
                    .optional(value.expected(), out::number)
                    .optional(value.content(), content -> content.write(out));
        } else if (record instanceof QueueRecord.RunNow now) {
            out.number(22).id(now.job());
        } else if (record instanceof QueueRecord.Pause pause) {
            out.number(23).text(pause.service()).flag(pause.isPaused());
        } else if (record instanceof QueueRecord.AcceptPath accept) {
            out.number(24).id(accept.job());
        } else if (record instanceof QueueRecord.OweUndo owed) {
            begin(out, 25, owed);
        } else if (record instanceof QueueRecord.Undone undone) {
            begin(out, 26, undone).flag(undone.hasUndone());
        } else if (record instanceof QueueRecord.ForceCancel cancel) {
            out.number(27).id(cancel.job());
        } else if (record instanceof QueueRecord.Archive archive) {
            writeArchive(out.number(28), archive);
        } else if (record instanceof QueueRecord.ShrinkArchive shrink) {
            out.number(29).number(shrink.keptBytes());
        }
        return out.toBytes();
    }

    private static void writeArchive(BinaryOutput out, QueueRecord.Archive archive) {
        out.number(archive.cut().position())
                .id(archive.cut().id())
                .number(archive.from())
                .number(archive.through())
                .optional(archive.jobs(), file -> file.write(out))
                .optional(archive.values(), file -> file.write(out))
                .list(archive.absorbed(), out::id)
                .number(archive.jobsLostUntil())
                .number(archive.valuesLostUntil())
                .flag(archive.lacksSpace());
    }

    private static void writeTake(BinaryOutput out, QueueRecord.Take take) {
        if (take.needsSecondRules()) {
            StartLimit rate = take.tenants().rate();
            if (take.retries().equals(RetryTerms.NONE)) {
                out.number(20);
            } else {
                take.retries().write(out.number(21));
            }
            out.number(take.tenants().places()).number(rate.starts()).number(rate.period());
        } else {
            out.number(2);
        }
        out.text(take.service())
                .number(take.slots())
                .list(new TreeSet<>(take.allowed()), out::endpoint)
                .number(take.starts())
                .number(take.period());
    }

    private static BinaryOutput begin(BinaryOutput out, int type, QueueRecord.OfAttempt record) {
        return out.number(type).id(record.job()).number(record.token());
    }

    private static void writeJob(BinaryOutput out, QueueRecord.Submit job) {
        job.terms().write(out.text(job.terms().service()));
        out.number(job.due()).number(job.timeLimit()).number(job.backoff());
        out.list(
                new TreeMap<>(job.headers()).entrySet(),
                header -> out.text(header.getKey()).text(header.getValue()));
        job.content().write(out);
    }

    /** @throws MalformedException when the next bytes are no record */
    public static QueueRecord read(BinaryInput in) {
        return switch (in.count()) {
            case 1 -> readJob(in);
            case 2 -> readTake(RetryTerms.NONE, TenantLimits.NONE, in);
            case 3 -> new QueueRecord.Done(in.id(), in.number(), QueueContent.read(in));
            case 4 -> new QueueRecord.Fail(in.id(), in.number(), in.text(), in.text(), in.flag(), in.time());
            case 5 -> new QueueRecord.Release(in.id(), in.number(), in.time());
            case 6 -> new QueueRecord.Evict(in.id(), in.number(), in.number());
            case 7 -> new QueueRecord.Step(in.id(), in.number(), in.text(), QueueContent.read(in));
            case 8 -> new QueueRecord.Progress(in.id(), in.number(), in.text());
            case 9 -> new QueueRecord.Cancel(in.id());
            case 10 -> new QueueRecord.Retry(in.id());
            case 11 -> new QueueRecord.Forget(in.id());
            case 12 -> new QueueRecord.Schedule(in.text(), in.text(), in.text(), readJob(in));
            case 13 -> new QueueRecord.Unschedule(in.text());
            case 14 -> new QueueRecord.Tick(in.text(), in.id(), in.time(), in.time());
            case 15 -> new QueueRecord.Sweep();
            case 16 -> new QueueRecord.Spawn(in.id(), in.number(), in.text(), readJob(in));
            case 17 -> new QueueRecord.Signal(in.id(), in.text(), QueueContent.read(in));
            case 18 ->
                new QueueRecord.Wait(
                        in.id(), in.number(), in.time(), in.count(QueueRecord.Wait.MAX_THRESHOLD), in.text());
            case 19 ->
                new QueueRecord.Value(in.text(), in.optional(in::number), in.optional(() -> QueueContent.read(in)));
            case 20 -> readTake(RetryTerms.NONE, notEmpty(readTenantLimits(in), TenantLimits.NONE), in);
            case 21 -> readTake(notEmpty(RetryTerms.read(in), RetryTerms.NONE), readTenantLimits(in), in);
            case 22 -> new QueueRecord.RunNow(in.id());
            case 23 -> new QueueRecord.Pause(in.text(), in.flag());
            case 24 -> new QueueRecord.AcceptPath(in.id());
            case 25 -> new QueueRecord.OweUndo(in.id(), in.number());
            case 26 -> new QueueRecord.Undone(in.id(), in.number(), in.flag());
            case 27 -> new QueueRecord.ForceCancel(in.id());
            case 28 -> readArchive(in);
            case 29 -> new QueueRecord.ShrinkArchive(in.number());
            default -> throw BinaryInput.malformed("it has an unknown type");
        };
    }

    private static QueueRecord.Archive readArchive(BinaryInput in) {
        return new QueueRecord.Archive(
                new QueueCut(in.number(), in.id()),
                in.number(),
                in.number(),
                in.optional(() -> ArchiveFile.read(in)),
                in.optional(() -> ArchiveFile.read(in)),
                in.list(in::id),
                in.time(),
                in.time(),
                in.flag());
    }

    private static TenantLimits readTenantLimits(BinaryInput in) {
        return new TenantLimits(in.count(), new StartLimit(in.count(QueueLimits.MAX_RATE), in.number()));
    }

    /** Refuses a take that would count under the first rules, whose readers have always skipped its type. */
    private static <T> T notEmpty(T terms, T empty) {
        if (terms.equals(empty)) {
            throw BinaryInput.malformed("the terms of its type are empty");
        }
        return terms;
    }

    private static QueueRecord.Take readTake(RetryTerms retries, TenantLimits tenants, BinaryInput in) {
        return new QueueRecord.Take(
                in.text(),
                in.count(),
                Set.copyOf(in.list(in::endpoint)),
                in.count(QueueLimits.MAX_RATE),
                in.number(),
                tenants,
                retries);
    }

    private static QueueRecord.Submit readJob(BinaryInput in) {
        return new QueueRecord.Submit(
                JobTerms.read(in.text(), in),
                in.time(),
                in.number(),
                in.number(),
                readHeaders(in),
                QueueContent.read(in));
    }

    private static Map<String, String> readHeaders(BinaryInput in) {
        Map<String, String> headers = new HashMap<>();
        in.repeat(() -> {
            if (headers.put(in.text(), in.text()) != null) {
                throw BinaryInput.malformed("it has a header twice");
            }
        });
        return headers;
    }
}
