package io.unibus.client.internal.inspect;

import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobSearch;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Tells what the jobs of a queue have done, for as long as its log or its archive has that. Each method waits for a node. Thread-safe. */
public interface JobStories {
    /** Fetches all records of an open or ended job. Values are cut after a number of bytes, but no question or accepted answer is. */
    JobStory of(JobHandle job, int valueBytes);

    /** Returns the time to which done and cancelled jobs reach back; empty if the queue has dropped none. */
    Optional<Instant> endedSince();

    /** Returns a sentence for whoever has not found a job, if the queue has lost any before their age. */
    Optional<String> loss();

    /** Lists jobs as {@link io.unibus.client.job.JobQueue#list(Set, int)} does, if need be only those of one service. */
    List<JobDetails> list(Set<JobPhase> phases, Optional<String> service, int limit);

    /** Searches as {@link io.unibus.client.job.JobQueue#search} does. */
    JobSearch search(JobScope scope);

    /** Returns the latest job with a key of each submitter and service. */
    List<JobInfo> withKey(String key);

    /**
     * Returns a feed of the jobs that end in one of these phases.
     *
     * @param cursor from an earlier feed; without one, it begins with the oldest job that the queue has
     * @throws io.unibus.protocol.MalformedException when the cursor is none of this queue
     */
    StoryFeed feed(Set<JobPhase> phases, Optional<String> service, Optional<String> cursor);
}
