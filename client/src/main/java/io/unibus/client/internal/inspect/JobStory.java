package io.unibus.client.internal.inspect;

import io.unibus.client.job.JobDetails;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.util.List;
import java.util.Optional;

/**
 * A job and its events, in the order of the log.
 *
 * @param archivedBy present if records come from the archive, which does not keep the signatures of their senders
 */
public record JobStory(JobDetails job, List<StoryEvent> events, Optional<Archiver> archivedBy) {
    /** The member that has signed a file of the archive. */
    public record Archiver(Endpoint member, Optional<MemberName> name) {}

    public JobStory {
        events = List.copyOf(events);
    }

    /** Returns the number of events whose record the queue has dropped. */
    public long missing() {
        return events.stream().filter(event -> event.source().isMissing()).count();
    }
}
