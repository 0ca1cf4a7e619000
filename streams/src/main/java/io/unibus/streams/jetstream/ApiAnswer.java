package io.unibus.streams.jetstream;

import io.nats.client.Message;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A reply of JetStream, with the error in it. */
record ApiAnswer(AnswerCode code, String problem, JsonValue json) {
    static ApiAnswer of(Message reply) {
        if (reply.isStatusMessage()) {
            return new ApiAnswer(AnswerCode.UNHEARD, "the stream is missing or has no leader", JsonValue.EMPTY_MAP);
        }
        try {
            JsonValue json = reply.getData().length == 0 ? JsonValue.EMPTY_MAP : JsonParser.parse(reply.getData());
            @Nullable JsonValue error = JsonValueUtils.readValue(json, "error");
            if (error != null) {
                return new ApiAnswer(
                        AnswerCode.ofError(JsonValueUtils.readInteger(error, "err_code", 0)),
                        JsonValueUtils.readString(error, "description", error.toString()),
                        json);
            }
            return new ApiAnswer(AnswerCode.SUCCESS, "", json);
        } catch (JsonParseException e) {
            return new ApiAnswer(
                    AnswerCode.OTHER_ERROR, "the answer is no JSON: " + e.getMessage(), JsonValue.EMPTY_MAP);
        }
    }

    int errorNumber() {
        return JsonValueUtils.readInteger(JsonValueUtils.readObject(json, "error"), "err_code", 0);
    }

    JsonValue requireSuccess() throws IOException {
        if (code != AnswerCode.SUCCESS) {
            throw new IOException(problem);
        }
        return json;
    }

    /** Returns the content; empty if the stream or the message does not exist. Throws for any other error. */
    Optional<JsonValue> unlessAbsent() throws IOException {
        return code == AnswerCode.NO_STREAM || code == AnswerCode.NO_MESSAGE
                ? Optional.empty()
                : Optional.of(requireSuccess());
    }
}
