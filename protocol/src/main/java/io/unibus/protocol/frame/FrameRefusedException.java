package io.unibus.protocol.frame;

/**
 * Thrown when a receiver refuses a frame. The message is a sentence for people that says what to do, and holds nothing
 * secret.
 */
public final class FrameRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final FrameRefusal reason;

    public FrameRefusedException(FrameRefusal reason, String detail) {
        super(detail, null, false, false); // an expected outcome, so no stack trace
        this.reason = reason;
    }

    public static FrameRefusedException malformed(String problem) {
        return new FrameRefusedException(FrameRefusal.MALFORMED, "The frame is malformed: " + problem + ".");
    }

    public FrameRefusal reason() {
        return reason;
    }

    /** Returns the message, which is never null. */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
