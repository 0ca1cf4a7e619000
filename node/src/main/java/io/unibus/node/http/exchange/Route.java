package io.unibus.node.http.exchange;

import io.unibus.node.control.AdmittedCaller;
import io.unibus.store.Outcome;

/**
 * A route of the HTTP interface.
 *
 * @param template a path with {@code {room}}, {@code {endpoint}}, {@code {invitation}}, {@code {node}},
 *     {@code {file}}, {@code {id}}, {@code {chunk}} or {@code {checkpoint}}
 * @param access who may call the route; the control plane decides what a user may see
 */
public record Route(String method, String template, Access access, Execution execution, Handler handler) {
    public Route(String method, String template, Access access, Handler handler) {
        this(method, template, access, Execution.WORKER, handler);
    }

    /** The thread that runs a handler. On an I/O thread it is not within the limit on requests. */
    public enum Execution {
        /** A worker thread, which may block. */
        WORKER,
        /** The I/O thread, so that it answers while all workers are busy. For handlers that never block. */
        IO
    }

    public enum Access {
        ANYONE,
        USER,
        /** Whoever proves to be an endpoint, on the allowlist or not. */
        JOINER,
        /** An admin, or whoever shows the token in the data directory. */
        OPERATOR,
        /** An operator, and for an answer without names any program on this host. */
        LOOPBACK_OR_OPERATOR
    }

    public interface Handler {
        HttpAnswer answer(RouteRequest request);
    }

    public interface UserHandler {
        Outcome<HttpAnswer> answer(AdmittedCaller caller, RouteRequest request);
    }

    /** Returns the route in the form of the golden file and the startup log. */
    @Override
    public String toString() {
        return method + " " + template + " "
                + access.name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
    }
}
