package io.unibus.store.nats;

import io.nats.client.Connection;
import io.nats.client.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * A reply of JetStream, with the error in it.
 *
 * @param problem the description of the error; empty after a success
 */
public record ApiAnswer(AnswerCode code, String problem, ServerJson json) {
    private static final int SERVER_FAULT = 500;

    /** Sends a request once, and waits for the first reply. Returns empty if nobody listens, or none arrives in time. */
    public static Optional<ApiAnswer> request(Connection connection, String subject, byte[] body, Duration limit)
            throws InterruptedException {
        return Optional.ofNullable(connection.request(subject, body, limit)).map(ApiAnswer::of);
    }

    public static ApiAnswer of(Message reply) {
        return reply.isStatusMessage()
                ? new ApiAnswer(AnswerCode.UNHEARD, "the stream is missing or has no leader", ServerJson.EMPTY)
                : parse(reply.getData());
    }

    /** Decodes the body of a reply. An empty one is a success without fields. */
    public static ApiAnswer parse(byte[] body) {
        try {
            ServerJson json = ServerJson.parse(body);
            if (!json.has("error")) {
                return new ApiAnswer(AnswerCode.SUCCESS, "", json);
            }
            ServerJson error = json.object("error");
            return new ApiAnswer(
                    AnswerCode.ofError(error.integer("err_code", 0)),
                    error.has("description") ? error.text("description") : error.toString(),
                    json);
        } catch (IOException e) {
            return new ApiAnswer(AnswerCode.NOT_JSON, "the answer is not JSON: " + e.getMessage(), ServerJson.EMPTY);
        }
    }

    public boolean isSuccess() {
        return code == AnswerCode.SUCCESS;
    }

    /** Returns whether the request has failed, and the answer does not blame the request. */
    public boolean isServerFault() {
        return !isSuccess() && json.object("error").integer("code", SERVER_FAULT) >= SERVER_FAULT;
    }

    /** Returns the problem, followed by the server's number for it if there is one. */
    public String numberedProblem() {
        return json.has("error") ? problem + " (" + json.object("error").integer("err_code", 0) + ")" : problem;
    }

    public ServerJson requireSuccess() throws IOException {
        if (!isSuccess()) {
            throw new IOException(problem);
        }
        return json;
    }

    /** Returns the content; empty if the stream or the message does not exist. Throws for any other error. */
    public Optional<ServerJson> unlessAbsent() throws IOException {
        return code == AnswerCode.NO_STREAM || code == AnswerCode.NO_MESSAGE
                ? Optional.empty()
                : Optional.of(requireSuccess());
    }
}
