package io.unibus.protocol.message;

import io.unibus.protocol.frame.FrameKind;
import io.unibus.protocol.frame.InstanceId;
import java.util.List;
import java.util.Optional;

/** A message in a frame of the kind {@link FrameKind#ANNOUNCEMENTS}, whose signature says which endpoint it is of. */
public sealed interface Announcement {
    /**
     * A service of an instance.
     *
     * @param capacity the number of calls or jobs that it handles at once
     * @param takesJobs whether it works on jobs, and not on calls
     */
    record Service(String name, String description, int capacity, boolean takesJobs) {
        public Service {
            MessageLimits.requireService(name);
            MessageLimits.requireDescription(description);
            MessageLimits.requireCapacity(capacity);
        }
    }

    /**
     * Tells of an instance.
     *
     * @param key its public X25519 key; not copied
     * @param intervalMillis until its next announcement; 0 if it only calls, and is not present
     * @param leaves whether it takes no further call
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Here(byte[] key, long intervalMillis, boolean leaves, List<Service> services) implements Announcement {}

    /**
     * Asks for a {@link Here} in the inbox of an instance of the sender.
     *
     * @param service only from those that offer it
     * @param instance only from this one
     */
    record Who(InstanceId asker, Optional<String> service, Optional<InstanceId> instance) implements Announcement {}
}
