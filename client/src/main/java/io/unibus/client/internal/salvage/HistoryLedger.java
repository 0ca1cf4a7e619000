package io.unibus.client.internal.salvage;

import io.unibus.client.CallException;
import io.unibus.client.internal.salvage.PlacedRecord.Origin;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.message.JobRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Decides which records of jobs in a history count, as {@code docs/internals/job-records.md} specifies. Not thread-safe. */
final class HistoryLedger {
    /** The members of the room after each link that a record names. */
    interface Membership {
        boolean wasMember(Endpoint endpoint, long link);

        /** Returns whether the endpoint was a member without all rights. */
        boolean wasLimited(Endpoint endpoint, long link);
    }

    private final Membership members;
    private final Map<String, HistoryJob> jobs = new LinkedHashMap<>();

    /** The number of the last record that names a link, by the link's number. */
    private final NavigableMap<Long, Long> links = new TreeMap<>();

    private long records;

    HistoryLedger(Membership members) {
        this.members = members;
    }

    /** Applies the next record of the history. */
    void apply(PlacedRecord next) {
        Origin from = next.origin();
        if (members.wasLimited(from.sender(), from.link())) {
            return;
        }
        links.put(from.link(), ++records);
        if (next.record() instanceof JobRecord.Job job) {
            if (members.wasMember(from.sender(), links.lastKey())) {
                jobs.putIfAbsent(from.id(), new HistoryJob(from, records, job));
            }
        } else if (next.record() instanceof JobRecord.Claim claim) {
            jobOpenTo(from, claim.job()).ifPresent(job -> job.claim(from, claim));
        } else if (next.record() instanceof JobRecord.Done done) {
            jobOpenTo(from, done.job()).ifPresent(job -> job.finish(from, done));
        }
    }

    /** Returns an open job if each of its readers has the key of a record, and no record since the job tells that its sender is gone. */
    private Optional<HistoryJob> jobOpenTo(Origin record, String id) {
        return Optional.ofNullable(jobs.get(id))
                .filter(job -> job.isOpen() && record.link() >= job.origin.link())
                .filter(job -> members.wasMember(record.sender(), highestLinkSince(job)));
    }

    private long highestLinkSince(HistoryJob job) {
        return links.descendingMap().entrySet().stream()
                .filter(named -> named.getValue() >= job.number)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /**
     * Ends the reading, and returns all jobs, oldest first. An open job fails if its submitter has been limited since: that member
     * still has the earlier key, and could have written the record under it afterwards.
     */
    List<HistoryJob> finish(long lastLink) {
        for (HistoryJob job : jobs.values()) {
            if (job.isOpen()
                    && LongStream.rangeClosed(job.origin.link(), lastLink)
                            .anyMatch(link -> members.wasLimited(job.origin.sender(), link))) {
                job.end(Optional.of(CallException.NOT_ALLOWED));
            }
        }
        return List.copyOf(jobs.values());
    }
}
