package io.unibus.client.internal.salvage;

import io.unibus.client.UnreachableException;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.receive.HistoryRangeReader;
import io.unibus.client.internal.salvage.PlacedRecord.Origin;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSalvage;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.KnownChain;
import io.unibus.protocol.message.JobRecord;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The jobs in the history of a room at one moment. It holds no contents, but reads them again. Immutable. */
public final class HistorySalvage implements JobSalvage {
    /** The size of the records that are in the memory at once. */
    private static final int PART_BYTES = 16 << 20;

    /** The phases in which a job holds its key. */
    private static final Set<JobPhase> KEYED_PHASES = EnumSet.complementOf(EnumSet.of(JobPhase.CANCELLED));

    private record ChainMembership(KnownChain chain) implements HistoryLedger.Membership {
        @Override
        public boolean wasMember(Endpoint endpoint, long link) {
            return chain.wasMember(endpoint, link);
        }

        @Override
        public boolean wasLimited(Endpoint endpoint, long link) {
            return wasMember(endpoint, link) && !chain.rightsAt(endpoint, link).equals(MemberRights.ALL);
        }
    }

    private final HistoryRangeReader history;
    private final Endpoint self;
    private final List<HistoryJob> jobs;
    private final long end;
    private final long unreadFrames;

    private HistorySalvage(
            HistoryRangeReader history, Endpoint self, List<HistoryJob> jobs, long end, long unreadFrames) {
        this.history = history;
        this.self = self;
        this.jobs = jobs;
        this.end = end;
        this.unreadFrames = unreadFrames;
    }

    public static HistorySalvage read(HistoryRangeReader history, KnownChain chain, Endpoint self) {
        HistoryPage range = history.range();
        HistoryLedger ledger = new HistoryLedger(new ChainMembership(chain));
        AtomicLong unread = new AtomicLong(range.last() - range.beginning());
        history.read(range.beginning(), range.last(), frame -> {
            // This member lacks the keys of its absence, in which the jobs from before may have ended.
            if (!chain.wasRemovedAfter(self, frame.get(0).origin().link())) {
                unread.decrementAndGet();
                frame.forEach(message -> PlacedRecord.of(message).ifPresent(ledger::apply));
            }
        });
        return new HistorySalvage(history, self, ledger.finish(chain.head().number()), range.last(), unread.get());
    }

    @Override
    public long lostFrames() {
        return unreadFrames;
    }

    @Override
    public List<JobInfo> jobs() {
        return jobs.stream().map(HistoryJob::info).toList();
    }

    @Override
    public void readEnded(Consumer<EndedJob> visitor) {
        for (List<HistoryJob> part : partsOf(jobs.stream().filter(job -> !job.isOpen()))) {
            Map<String, JobRecord> records = fetch(part);
            for (HistoryJob job : part) {
                if (records.get(job.origin.id()) instanceof JobRecord.Job submitted) { // or it has just expired
                    Optional<JobContent> result = job.outcome()
                            .map(origin -> (JobRecord.Done) records.get(origin.id()))
                            .map(done -> JobContent.of(done.type(), done.content()));
                    visitor.accept(new EndedJob(job.info(), contentOf(submitted), result));
                }
            }
        }
    }

    @Override
    public Map<String, JobHandle> copyTo(JobQueue target) {
        requireUnchanged();
        Map<String, JobHandle> copies = copiesOfOthers(target);
        for (List<HistoryJob> part :
                partsOf(jobs.stream().filter(job -> job.isOpen() && !copies.containsKey(job.origin.id())))) {
            Map<String, JobRecord> records = fetch(part);
            Map<String, JobRequest> requests = new LinkedHashMap<>();
            for (HistoryJob job : part) {
                if (records.get(job.origin.id()) instanceof JobRecord.Job submitted) { // or it has just expired
                    requests.put(job.origin.id(), requestOf(job.info(), submitted));
                }
            }
            try {
                var handles = target.submitAll(List.copyOf(requests.values())).iterator();
                requests.keySet().forEach(id -> copies.put(id, handles.next()));
            } catch (BulkSubmitException e) {
                throw e.reason();
            }
        }
        requireUnchanged();
        return copies;
    }

    /** Finds the copies that other members have made, since a key prevents only a second submission of the same member. */
    private Map<String, JobHandle> copiesOfOthers(JobQueue target) {
        Map<String, List<JobInfo>> byKey = target.list(KEYED_PHASES, Integer.MAX_VALUE).stream()
                .map(JobDetails::info)
                .filter(other -> other.key().isPresent() && !other.submitter().equals(self))
                .collect(Collectors.groupingBy(other -> other.key().orElseThrow()));
        Map<String, JobHandle> found = new LinkedHashMap<>();
        jobs.stream()
                .filter(HistoryJob::isOpen)
                .map(HistoryJob::info)
                .forEach(job -> Stream.concat(Stream.of(KEY_PREFIX + job.id()), job.key().stream())
                        .flatMap(key -> byKey.getOrDefault(key, List.of()).stream())
                        .filter(other -> other.service().equals(job.service())
                                && other.key().equals(Optional.of(keyOf(job, other.submitter()))))
                        .findFirst()
                        .flatMap(copy -> target.find(copy.id()))
                        .ifPresent(copy -> found.put(job.id(), copy)));
        return found;
    }

    /** Returns the key of the copy that a member makes. Keys belong to a submitter, so those of other members could collide. */
    private static String keyOf(JobInfo job, Endpoint copier) {
        return job.key().filter(own -> job.submitter().equals(copier)).orElse(KEY_PREFIX + job.id());
    }

    private JobRequest requestOf(JobInfo info, JobRecord.Job job) {
        return JobRequest.to(job.service())
                .content(contentOf(job))
                .lease(job.lease())
                .attempts(job.attempts())
                .key(keyOf(info, self));
    }

    private static JobContent contentOf(JobRecord.Job job) {
        return JobContent.of(job.type(), job.content());
    }

    /** Refuses a room whose jobs are still in use: new ones would be left out, and finished ones would run again. */
    private void requireUnchanged() {
        readRecords(end, history.range().last(), later -> {
            throw new UnreachableException(
                    "the room's jobs have changed since they were read: stop the programs that use them, and try again");
        });
    }

    /** Splits jobs into parts whose records fit into the memory together. */
    private static List<List<HistoryJob>> partsOf(Stream<HistoryJob> all) {
        List<List<HistoryJob>> parts = new ArrayList<>();
        long bytes = PART_BYTES;
        for (HistoryJob job : all.toList()) {
            if (bytes >= PART_BYTES) {
                parts.add(new ArrayList<>());
                bytes = 0;
            }
            bytes += recordsOf(job).mapToInt(Origin::bytes).sum();
            parts.get(parts.size() - 1).add(job);
        }
        return parts;
    }

    private static Stream<Origin> recordsOf(HistoryJob job) {
        return Stream.concat(Stream.of(job.origin), job.outcome().stream());
    }

    /** Reads the submissions and the outcomes of some jobs again, and returns them by their ids. */
    private Map<String, JobRecord> fetch(List<HistoryJob> part) {
        Set<Origin> wanted = part.stream().flatMap(HistorySalvage::recordsOf).collect(Collectors.toSet());
        LongSummaryStatistics positions =
                wanted.stream().mapToLong(Origin::position).summaryStatistics();
        Map<String, JobRecord> found = new HashMap<>();
        readRecords(positions.getMin() - 1, positions.getMax(), next -> {
            if (wanted.contains(next.origin())) {
                found.put(next.origin().id(), next.record());
            }
        });
        return found;
    }

    private void readRecords(long after, long until, Consumer<PlacedRecord> visitor) {
        history.read(
                after,
                until,
                frame -> frame.forEach(message -> PlacedRecord.of(message).ifPresent(visitor)));
    }
}
