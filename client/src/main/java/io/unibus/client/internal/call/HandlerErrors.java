package io.unibus.client.internal.call;

import io.unibus.client.CallException;

/** Turns what the handler of a call or a job has thrown into the error that other members see. */
public final class HandlerErrors {
    private HandlerErrors() {}

    /** Returns whether the handler has chosen this error. That of a call which the handler made may deny that anything ran. */
    public static boolean isChosen(Throwable thrown) {
        return thrown instanceof CallException error && error.ran() == CallException.Ran.YES;
    }

    /** Returns the error for others. The message of any exception but a chosen one may hold secrets of the worker. */
    public static CallException errorFor(Throwable thrown) {
        if (isChosen(thrown)) {
            return (CallException) thrown;
        }
        String cause = thrown instanceof CallException nested
                ? "a call that ended as " + nested.code()
                : thrown.getClass().getName();
        return new CallException(CallException.FAILED, "the handler has failed with " + cause);
    }
}
