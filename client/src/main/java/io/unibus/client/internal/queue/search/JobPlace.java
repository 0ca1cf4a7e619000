package io.unibus.client.internal.queue.search;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.protocol.MalformedException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place of a job in a search, which is the same for all readers. The newest job is the least.
 *
 * @param position of the job's submission
 */
record JobPlace(long time, long position, BinaryId id) implements Comparable<JobPlace> {
    private static final Pattern FORM = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})-([0-9a-f]{32})");

    static JobPlace of(LedgerJob job) {
        return new JobPlace(timeOf(job), job.source().record().position(), job.id());
    }

    static long timeOf(LedgerJob job) {
        return job.isOpen() ? job.submitted() : job.ended();
    }

    static JobPlace parse(String cursor) {
        Matcher parts = FORM.matcher(cursor);
        if (!parts.matches()) {
            throw new MalformedException("cursor", "give the one that an earlier search has returned");
        }
        return new JobPlace(
                Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), BinaryId.parse(parts.group(3)));
    }

    String cursor() {
        return time + "-" + position + "-" + id;
    }

    @Override
    public int compareTo(JobPlace other) {
        int order = Long.compare(other.time, time);
        order = order != 0 ? order : Long.compare(other.position, position);
        order = order != 0 ? order : Long.compare(other.id.high(), id.high());
        return order != 0 ? order : Long.compare(other.id.low(), id.low());
    }
}
