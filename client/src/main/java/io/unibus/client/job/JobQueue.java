package io.unibus.client.job;

import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import java.util.List;
import java.util.Optional;

/**
 * The jobs of a room. A job outlives its submitter, its workers and any node. It has one result, on which all members agree, but
 * its handler may run more than once. Each member can read each job and result. Thread-safe.
 *
 * <p>Methods that need the room's history wait until they have read it, and throw {@link UnreachableException} when no node
 * answers.
 */
public interface JobQueue {
    /** Submits text, like {@link #submit(JobRequest)}. */
    default JobHandle submit(String service, String text) {
        return submit(JobRequest.to(service).text(text));
    }

    /**
     * Stores a job, and returns when the history has it. No worker needs to be present. If the request has a key, and the history
     * has a job of this member with that service and key, it returns that job instead.
     *
     * @throws OutcomeUnknownException when it is unknown whether the job was stored; with a key, submitting again is safe
     * @throws ClientException when it was not stored
     */
    JobHandle submit(JobRequest request);

    /** Returns the job with an id, whoever submitted it; empty when the history does not have it. */
    Optional<JobHandle> find(String id);

    /** Returns the jobs of the history that this member can read, oldest first. */
    List<JobInfo> list();

    /** Works on the jobs of all members, 16 at once; see {@link #work(ServiceOffer, JobHandler)}. */
    default ServiceHandle work(String service, JobHandler handler) {
        return work(ServiceOffer.named(service), handler);
    }

    /**
     * Works on the jobs of a service, roughly in their order, until the result or the client is closed. Jobs of members that the offer does
     * not allow are left to other workers.
     *
     * @throws IllegalStateException when this client offers that name in this room already, or 32 others
     */
    ServiceHandle work(ServiceOffer offer, JobHandler handler);
}
