package io.unibus.client.job;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A schedule of a queue at one moment. Immutable. Only the library implements this interface. */
public interface JobSchedule {
    String name();

    String cron();

    /** Returns the id of the time zone, such as {@code Europe/Berlin}. */
    String zone();

    String service();

    /** Returns the next tick. It lies in the past while no worker of the service runs. */
    Instant next();

    /** Returns the tags of its jobs. */
    Map<String, String> tags();

    Endpoint submitter();

    Optional<MemberName> submitterName();
}
