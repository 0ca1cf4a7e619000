package io.unibus.client.internal.inspect;

import io.unibus.client.job.JobDetails;
import java.util.List;

/** A job and its events, in the order of the log. */
public record JobStory(JobDetails job, List<StoryEvent> events) {
    public JobStory {
        events = List.copyOf(events);
    }

    /** Returns the number of events whose record the log has dropped. */
    public long missing() {
        return events.stream().filter(event -> event.source().isMissing()).count();
    }
}
