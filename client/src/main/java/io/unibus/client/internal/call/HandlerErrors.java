package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import java.util.Objects;
import java.util.stream.Stream;

/** Turns what the handler of a call or a job has thrown into the error that other members see. */
public final class HandlerErrors {
    private static final int MESSAGE_LENGTH = 500;
    private static final int FRAMES = 6;

    private HandlerErrors() {}

    /** Returns whether the handler has chosen this error. That of a call which the handler made may deny that anything ran. */
    public static boolean isChosen(Throwable thrown) {
        return thrown instanceof CallException error && error.ran() == CallException.Ran.YES;
    }

    /** Returns the error for others. The message of a foreign exception may hold secrets of the worker. */
    public static CallException errorFor(Throwable thrown) {
        if (isChosen(thrown)) {
            return (CallException) thrown;
        }
        return new CallException(CallException.FAILED, "the handler has failed with " + causeOf(thrown));
    }

    private static String causeOf(Throwable thrown) {
        if (thrown instanceof CallException nested) {
            return "a call that ended as " + nested.code();
        }
        if (thrown instanceof ProblemException problem) {
            return "a request that a node refused as " + problem.code();
        }
        return thrown.getClass().getPackageName().startsWith("io.unibus.")
                ? "an error of unibus: " + thrown.getMessage()
                : thrown.getClass().getName();
    }

    /** Returns the messages of an exception and of its cause, and the innermost frames. */
    public static String detailsOf(Throwable thrown) {
        StringBuilder text = new StringBuilder(shortened(thrown));
        Throwable cause = thrown.getCause();
        if (cause != null) {
            text.append("\nCaused by: ").append(shortened(cause));
        }
        Stream.of((cause == null ? thrown : cause).getStackTrace())
                .limit(FRAMES)
                .forEach(frame -> text.append("\n  at ").append(frame));
        return text.toString();
    }

    /** Returns the class and the message of an exception, or only its class if it cannot make its message. */
    public static String textOf(Throwable thrown) {
        try {
            return Objects.requireNonNull(thrown.toString());
        } catch (RuntimeException | StackOverflowError e) { // as when it prints objects that refer to each other
            return thrown.getClass().getName();
        }
    }

    private static String shortened(Throwable thrown) {
        String text = textOf(thrown);
        return text.substring(0, Math.min(text.length(), MESSAGE_LENGTH));
    }
}
