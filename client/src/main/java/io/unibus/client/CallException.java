package io.unibus.client;

import io.unibus.protocol.message.MessageLimits;

/**
 * The failure of a call or a job. Its {@link #code} is stable, and {@link #ran} tells whether trying again could repeat an
 * effect. A handler throws one to answer with a code of its own.
 */
public final class CallException extends ClientException {
    /** No instance offers the service. The handler did not run. */
    public static final String NO_WORKER = "no-worker";
    /** Each instance that offers the service handles as many calls as it can. The handler did not run. */
    public static final String BUSY = "busy";
    /** The worker does not serve this member. The handler did not run. */
    public static final String NOT_ALLOWED = "not-allowed";
    /** The worker no longer offers the service. The handler did not run. */
    public static final String UNKNOWN_SERVICE = "unknown-service";
    /** The handler ran, and threw an exception without a code of its own. */
    public static final String FAILED = "failed";
    /** A body or a part that was to be read whole has more than 16 MiB. The handler ran. */
    public static final String TOO_LARGE = "too-large";
    /** The handler has returned, and takes no more. */
    public static final String ENDED = "ended";
    /** The deadline has passed. The handler may have run. */
    public static final String DEADLINE = "deadline";
    /** One side has cancelled the call, or closed its client. The handler may have run. */
    public static final String CANCELLED = "cancelled";
    /** The other side was silent for 30 s. The handler may have run. */
    public static final String PEER_LOST = "peer-lost";
    /** One side is no longer a member of the room. The handler may have run. */
    public static final String REMOVED = "removed";
    /** The other side has forgotten the call. The handler may have run. */
    public static final String UNKNOWN_CALL = "unknown-call";
    /** Each attempt at a job has lost its worker. The handler may have run. */
    public static final String ABANDONED = "abandoned";
    /** A job has left the history without a result. The handler may have run. */
    public static final String EXPIRED = "expired";

    private static final long serialVersionUID = 1L;

    /** The answers to the question whether the handler ran. */
    public enum Ran {
        NO,
        YES,
        UNKNOWN
    }

    private final String code;

    /**
     * @param code 1 to 64 characters of {@code A-Z a-z 0-9 . _ - /}. If a handler throws one that denies or doubts that it ran,
     *     its caller gets {@link #FAILED}
     * @param detail a sentence for people; a caller gets its first 2,048 characters
     * @throws io.unibus.protocol.MalformedException when the code has another form
     */
    public CallException(String code, String detail) {
        super(detail);
        this.code = MessageLimits.requireCode(code);
    }

    /** Creates an error with the code {@link #FAILED}. */
    public CallException(String detail) {
        this(FAILED, detail);
    }

    /** Returns one of the constants of this class, or a handler's own code. */
    public String code() {
        return code;
    }

    /** Returns whether the handler ran. A node or the worker can lie about {@link Ran#NO}. */
    public Ran ran() {
        return switch (code) {
            case NO_WORKER, BUSY, NOT_ALLOWED, UNKNOWN_SERVICE -> Ran.NO;
            case DEADLINE, CANCELLED, PEER_LOST, REMOVED, UNKNOWN_CALL, ABANDONED, EXPIRED -> Ran.UNKNOWN;
            default -> Ran.YES;
        };
    }
}
