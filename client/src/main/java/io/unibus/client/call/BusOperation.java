package io.unibus.client.call;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Subject;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** A call or job as an {@link OperationHook} sees it. Only the library implements it. */
public interface BusOperation {
    /** The role of this client in an operation. */
    enum OperationKind {
        /** It makes a call, until the whole reply has arrived. */
        CALL,
        /** It runs the handler of a call. */
        SERVE,
        /** It stores a job, or all jobs of a bulk submission. */
        SUBMIT,
        /** It runs the handler of a job. */
        WORK
    }

    OperationKind kind();

    Subject room();

    /** Returns the service, or an empty text for a bulk submission to several services. */
    String service();

    /**
     * Returns the headers. {@link OperationHook#begin} may add and replace those of an outgoing call or job. Those of a bulk
     * submission begin empty, and are set on each job. Outside a queue, a job ignores the changes.
     */
    Map<String, String> headers();

    /** Returns the verified caller or submitter of an incoming call or job. */
    Optional<Endpoint> peer();

    /** Returns the id of an incoming job. */
    Optional<String> jobId();

    /** Returns the number of the attempt at an incoming job, from 1. */
    OptionalInt attempt();
}
