package io.unibus.client.call;

import io.unibus.client.CallException;
import io.unibus.client.ClientListener;

/** The code of a service. It runs on a thread of its own for each call, may block, and may itself make calls. */
@FunctionalInterface
public interface CallHandler {
    /**
     * Called when a call has arrived, to answer it. The call ends when this returns. The thread is interrupted when the call
     * ends earlier.
     *
     * @throws CallException to give the caller its code and text
     * @throws Exception to give the caller {@code failed} and the exception's class; the exception itself goes to {@link
     *     ClientListener#onHandlerFailed}
     */
    void handle(IncomingCall call) throws Exception;
}
