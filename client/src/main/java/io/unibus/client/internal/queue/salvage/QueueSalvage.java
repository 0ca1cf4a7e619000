package io.unibus.client.internal.queue.salvage;

import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.queue.cron.CronLine;
import io.unibus.client.internal.queue.cron.CronText;
import io.unibus.client.internal.queue.ledger.JobSource;
import io.unibus.client.internal.queue.ledger.LedgerSchedule;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.DeletionMarks;
import io.unibus.client.internal.queue.log.HeldFiles;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.internal.queue.log.QueueFiles;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.queue.log.QueueMembers;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSalvage;
import io.unibus.client.job.JobSchedule;
import io.unibus.client.job.RoomValues;
import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The jobs and schedules that are left of a queue. It holds no contents, but reads them again for the copy. Immutable. */
public final class QueueSalvage implements JobSalvage {
    private static final String CONTENT_MISSING = "content-missing";

    private final QueueHost host;
    private final QueueMembers members;
    private final SalvageReader.Remains remains;

    /** The open jobs and the schedules whose content is whole. */
    private final Set<JobSource> whole;

    private final Map<Boolean, List<LedgerSchedule>> schedulesByUse;
    private final Set<String> wholeValues;

    private QueueSalvage(
            QueueHost host,
            QueueMembers members,
            SalvageReader.Remains remains,
            Set<JobSource> whole,
            Set<String> wholeValues) {
        this.wholeValues = wholeValues;
        this.host = host;
        this.members = members;
        this.remains = remains;
        this.whole = whole;
        Instant now = host.runtime().instant();
        this.schedulesByUse = remains.ledger().schedules().stream()
                .collect(Collectors.partitioningBy(
                        schedule -> whole.contains(schedule.source()) && ticks(schedule, now)));
    }

    /** Reads a queue with all its contents, so that the result tells what a copy would lack. */
    public static QueueSalvage read(QueueHost host) {
        try (SalvageReader reader = new SalvageReader(host)) {
            SalvageReader.Remains remains = reader.readLog();
            List<JobSource> sources = Stream.concat(
                            remains.ledger().jobs().stream()
                                    .filter(job -> job.error.isEmpty())
                                    .map(job -> job.source),
                            remains.ledger().schedules().stream().map(LedgerSchedule::source))
                    .distinct()
                    .toList();
            Set<JobSource> whole = new HashSet<>();
            for (List<JobSource> part : partsOf(sources, JobSource::record)) {
                reader.readSubmissions(part).forEach((source, record) -> {
                    if (isReadable(record.content(), host.files())) {
                        whole.add(source);
                    }
                });
            }
            Set<String> values = new TreeSet<>();
            readValues(reader, remains, (name, content) -> values.add(name));
            return new QueueSalvage(host, reader.members(), remains, whole, values);
        }
    }

    private static void readValues(
            SalvageReader reader, SalvageReader.Remains remains, BiConsumer<String, QueueContent> visitor) {
        partsOf(List.copyOf(remains.ledger().values()), LedgerValue::record)
                .forEach(part -> reader.readValues(part).forEach(visitor));
    }

    /** Splits a list into parts whose frames can be fetched together. */
    private static <T> List<List<T>> partsOf(List<T> all, Function<T, RecordRef> recordOf) {
        List<List<T>> parts = new ArrayList<>();
        Set<Long> positions = new HashSet<>();
        for (T next : all) {
            if (parts.isEmpty() || positions.size() == SalvageReader.MAX_FRAMES) {
                parts.add(new ArrayList<>());
                positions.clear();
            }
            positions.add(recordOf.apply(next).position());
            parts.get(parts.size() - 1).add(next);
        }
        return parts;
    }

    private static boolean isReadable(QueueContent content, HeldFiles files) {
        try (InputStream in = QueueFiles.contentOf(content, files, BoundedWaits.TIMEOUT).stream()) {
            in.transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (IOException e) {
            return isReadableDespite(
                    e.getCause() instanceof ClientException cause ? cause : new UncheckedIOException(e));
        } catch (ProblemException | MalformedException e) {
            return isReadableDespite(e);
        }
    }

    /** Returns false if a failure says that a content is lost, and throws it otherwise. */
    private static boolean isReadableDespite(RuntimeException failure) {
        if (failure instanceof MalformedException
                || (failure instanceof ProblemException problem
                        && problem.code().startsWith("file-"))) {
            return false;
        }
        throw failure;
    }

    private static boolean ticks(LedgerSchedule schedule, Instant now) {
        try {
            return CronLine.parse(schedule.cron(), schedule.zone()).after(now).isPresent();
        } catch (MalformedException e) {
            return false;
        }
    }

    @Override
    public long lostFrames() {
        return remains.lostFrames();
    }

    @Override
    public List<JobInfo> jobs() {
        return undeletedJobs().map(this::infoOf).toList();
    }

    /** Leaves out the jobs of deleted conversations, whose copies no mark would hide. */
    private Stream<SalvageLedger.Job> undeletedJobs() {
        Set<String> names =
                remains.ledger().values().stream().map(LedgerValue::name).collect(Collectors.toSet());
        return remains.ledger().jobs().stream()
                .filter(job -> job.source.terms().group().isEmpty() || !names.contains(DeletionMarks.nameFor(job.id)));
    }

    private boolean isCopied(SalvageLedger.Job job) {
        return job.error.isEmpty() && whole.contains(job.source);
    }

    private JobInfo infoOf(SalvageLedger.Job job) {
        JobTerms terms = job.source.terms();
        return new JobInfo(
                job.id.toString(),
                terms.service(),
                Optional.of(terms.key()).filter(key -> !key.isEmpty()),
                isCopied(job) ? JobInfo.State.WAITING : JobInfo.State.FAILED,
                job.attempts,
                job.maxAttempts,
                Instant.ofEpochMilli(job.submitted),
                job.source.submitter(),
                members.nameOf(job.source.submitter()),
                Optional.empty(),
                Optional.empty(),
                isCopied(job) ? Optional.empty() : Optional.of(job.error.isEmpty() ? CONTENT_MISSING : job.error));
    }

    private List<LedgerSchedule> schedules(boolean isCopied) {
        return schedulesByUse.getOrDefault(isCopied, List.of());
    }

    @Override
    public List<String> schedules() {
        return schedules(true).stream().map(LedgerSchedule::name).toList();
    }

    @Override
    public List<String> lostSchedules() {
        return Stream.concat(
                        schedules(false).stream().map(LedgerSchedule::name), remains.ledger().lostSchedules().stream())
                .toList();
    }

    @Override
    public List<String> values() {
        return List.copyOf(wholeValues);
    }

    @Override
    public List<String> lostValues() {
        return remains.ledger().values().stream()
                .map(LedgerValue::name)
                .filter(name -> !wholeValues.contains(name))
                .toList();
    }

    private static void putIfAbsent(RoomValues target, String name, QueueContent content) {
        try {
            target.put(name, content.type(), content.bytes(), OptionalLong.of(RoomValues.ABSENT));
        } catch (ProblemException e) {
            if (!e.hasCode("value-changed")) {
                throw e;
            }
        }
    }

    @Override
    public Map<String, JobHandle> copyTo(JobQueue target) {
        requireUnchanged();
        Set<String> taken = target.schedules().stream().map(JobSchedule::name).collect(Collectors.toSet());
        Map<String, JobHandle> copies = new LinkedHashMap<>();
        try (SalvageReader reader = new SalvageReader(host)) {
            readValues(reader, remains, (name, content) -> putIfAbsent(target.values(), name, content));
            List<SalvageLedger.Job> jobs =
                    undeletedJobs().filter(this::isCopied).toList();
            for (List<SalvageLedger.Job> part : partsOf(jobs, job -> job.source.record())) {
                var records = reader.readSubmissions(
                        part.stream().map(job -> job.source).toList());
                List<JobHandle> handles = target.submitAll(part.stream()
                        .map(job -> requestOf(job.source, records, job.due)
                                .ifBusy(IfBusy.WAIT)
                                .key(keyOf(job)))
                        .toList());
                for (int i = 0; i < part.size(); i++) {
                    copies.put(part.get(i).id.toString(), handles.get(i));
                }
            }
            for (LedgerSchedule schedule : schedules(true)) {
                if (!taken.contains(schedule.name())) {
                    JobRequest request =
                            requestOf(schedule.source(), reader.readSubmissions(List.of(schedule.source())), 0);
                    target.schedule(
                            schedule.name(),
                            CronText.unambiguous(schedule.cron()),
                            ZoneId.of(schedule.zone()),
                            request);
                }
            }
        } catch (BulkSubmitException e) {
            throw e.reason();
        }
        requireUnchanged();
        return copies;
    }

    /** Refuses a queue that is still in use, whose new jobs would be left out and whose finished ones would run again. */
    private void requireUnchanged() {
        if (host.pages().range().last() != remains.end()) {
            throw changed();
        }
    }

    private static UnreachableException changed() {
        return new UnreachableException(
                "the old queue has changed since it was read: stop the programs that use it, and try again");
    }

    /** Returns the key of a copy. A key that binds only another submitter could collide. */
    private String keyOf(SalvageLedger.Job job) {
        String key = job.source.terms().key();
        return !key.isEmpty()
                        && (job.isKeyShared
                                || job.source.submitter().equals(host.signer().endpoint()))
                ? key
                : KEY_PREFIX + job.id;
    }

    private JobRequest requestOf(JobSource source, Map<JobSource, QueueRecord.Submit> records, long due) {
        QueueRecord.Submit record = records.get(source);
        if (record == null) {
            throw changed();
        }
        return JobRequests.fromRecord(
                new QueueRecord.Submit(
                        record.terms(), due, record.timeLimit(), record.backoff(), record.headers(), record.content()),
                host.files());
    }
}
