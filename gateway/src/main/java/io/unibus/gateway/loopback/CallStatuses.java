package io.unibus.gateway.loopback;

import io.unibus.client.CallException;
import java.util.Map;

/** The HTTP statuses for the codes of {@link CallException}. Each server lists its exceptions, which are released and must stay. */
public final class CallStatuses {
    public static final CallStatuses MCP_RELAY = new CallStatuses(Map.of());
    public static final CallStatuses PORT = new CallStatuses(Map.of(CallException.REMOVED, 502));
    public static final CallStatuses GATEWAY = new CallStatuses(Map.of(
            CallException.UNKNOWN_SERVICE, 404,
            CallException.CANCELLED, 409,
            CallException.ENDED, 409,
            CallException.TOO_LARGE, 413,
            CallException.PEER_LOST, 502,
            CallException.EXPIRED, 504));

    private final Map<String, Integer> exceptions;

    private CallStatuses(Map<String, Integer> exceptions) {
        this.exceptions = exceptions;
    }

    /** Returns the status for a code; 502 for one that a handler has made up. */
    public int of(String code) {
        return exceptions.getOrDefault(code, usual(code));
    }

    private static int usual(String code) {
        return switch (code) {
            case CallException.NOT_ALLOWED, CallException.REMOVED -> 403;
            case CallException.NO_WORKER, CallException.UNKNOWN_SERVICE, CallException.BUSY -> 503;
            case CallException.DEADLINE, CallException.PEER_LOST -> 504;
            default -> 502;
        };
    }
}
