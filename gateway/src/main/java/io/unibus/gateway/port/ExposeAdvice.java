package io.unibus.gateway.port;

import io.unibus.client.CallException;
import java.util.function.Supplier;

/**
 * Tells a user what to do when a member's server does not take a call.
 *
 * @param command the command that exposes such a server
 * @param user what its {@code --concurrency} counts, in the singular
 */
public record ExposeAdvice(String command, String user) {
    /** @param whyAbsent is asked if no trusted member offers the server */
    public CallException explain(CallException failure, String server, Supplier<String> whyAbsent) {
        return switch (failure.code()) {
            case CallException.NO_WORKER, CallException.UNKNOWN_SERVICE ->
                new CallException(CallException.NO_WORKER, whyAbsent.get());
            case CallException.BUSY ->
                new CallException(
                        failure.code(),
                        server + " has reached its " + user + " limit: close a " + user
                                + ", or raise --concurrency of `" + command + "`");
            case CallException.NOT_ALLOWED ->
                String.valueOf(failure.getMessage()).contains("the right call:")
                        ? failure
                        : new CallException(
                                failure.code(),
                                failure.getMessage() + ": ask to be added to --allow of `" + command + "`");
            default -> failure;
        };
    }

    /** Returns the advice for a server that nobody offers. */
    public String toStart() {
        return "start `" + command + "` on its machine; `unibus who` shows what is offered";
    }
}
