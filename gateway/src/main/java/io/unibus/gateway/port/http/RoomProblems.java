package io.unibus.gateway.port.http;

import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.gateway.loopback.CallStatuses;
import io.unibus.gateway.loopback.HttpProblem;

/** Turns the failures of calls into HTTP responses. */
final class RoomProblems {
    private RoomProblems() {}

    static HttpProblem of(ClientException failure) {
        if (!(failure instanceof CallException call)) {
            return new HttpProblem(
                    502,
                    "room-unavailable",
                    "The room cannot be used: " + failure.getMessage() + ". See the log of `unibus port connect`.");
        }
        boolean mayHaveRun = call.ran() != CallException.Ran.NO && !call.code().equals(HttpPortExposure.UNREACHABLE);
        return new HttpProblem(
                CallStatuses.PORT.of(call.code()),
                call.code(),
                mayHaveRun
                        ? "The request has failed: " + call.getMessage()
                                + ". The server may have run it, so check before you send it again."
                        : "The request has not reached the server: " + call.getMessage() + ".");
    }
}
