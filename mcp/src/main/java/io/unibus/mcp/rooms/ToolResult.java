package io.unibus.mcp.rooms;

import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.MalformedJsonException;
import io.unibus.protocol.MalformedException;
import java.util.List;
import java.util.Locale;

/** Builds the results of tools, and turns each failure into one that a model can act on. */
final class ToolResult {
    private static final int MAX_DETAIL_SIZE = 3000;

    private ToolResult() {}

    static JsonMap of(JsonMap value) {
        return content(value).with("structuredContent", value);
    }

    static JsonMap failure(RuntimeException failure) {
        return failure(failure, Json.object());
    }

    /** Returns an error with further fields. It has no structured content, which would have to match the output schema. */
    static JsonMap failure(RuntimeException failure, JsonMap context) {
        return content(describe(failure).withAll(context)).with("isError", true);
    }

    private static JsonMap content(JsonMap value) {
        JsonMap text = Json.object().with("type", "text").with("text", UntrustedText.render(value));
        return Json.object().with("content", Json.array(List.of(text)));
    }

    private static JsonMap describe(RuntimeException failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof ToolException tool) {
            return error(tool.code(), message);
        } else if (failure instanceof MalformedJsonException || failure instanceof MalformedException) {
            return error(ToolException.INVALID_ARGUMENT, message);
        } else if (failure instanceof CallException call) {
            return describeCall(call);
        } else if (failure instanceof ProblemException problem) {
            return error(
                    problem.code(),
                    problem.hasCode("room-not-found")
                            ? "You are not a member of this room. The tool `rooms` lists yours."
                            : problem.detail());
        } else if (failure instanceof OutcomeUnknownException) {
            return error("outcome-unknown", "It may have been sent; trying again could send it twice: " + message);
        } else if (failure instanceof UnreachableException) {
            return error("unreachable", "It cannot be done now; try again later: " + message);
        } else if (failure instanceof ClientException) {
            return error("refused", "Tell the user: " + message);
        }
        return error("internal", "unibus has failed unexpectedly; tell the user: " + failure);
    }

    /** Describes a failed call or job. Its worker may have chosen both code and message. */
    private static JsonMap describeCall(CallException call) {
        String advice = switch (call.code()) {
            case CallException.NO_WORKER, CallException.UNKNOWN_SERVICE ->
                "Nobody takes calls of this service now. The tool `who` lists the services.";
            case CallException.BUSY -> "All workers are busy. Try again later.";
            case CallException.NOT_ALLOWED -> "The worker does not serve you. Trying again will not help.";
            case CallException.DEADLINE ->
                "The time is over, and the call is cancelled; it may have had its effect. Long work needs a larger"
                        + " timeout_seconds, or submit_job.";
            default ->
                call.ran() == CallException.Ran.YES
                        ? "The service has run, and has failed."
                        : "It has ended without a result, but may have had its effect.";
        };
        JsonMap words = UntrustedText.of(call.getMessage(), MAX_DETAIL_SIZE);
        boolean isOwnCode = call.ran() == CallException.Ran.YES;
        return error(isOwnCode ? CallException.FAILED : call.code(), advice)
                .with("ran", call.ran().name().toLowerCase(Locale.ROOT))
                .with(UntrustedText.FIELD, isOwnCode ? words.with("code", call.code()) : words);
    }

    /** Returns an error. Its words are bounded and made visible, since they may quote an argument or a node. */
    private static JsonMap error(String code, String message) {
        return Json.object().with("error", plain(code)).with("message", plain(message));
    }

    private static String plain(String text) {
        return UntrustedText.of(text, MAX_DETAIL_SIZE).requiredText("text");
    }
}
