package io.unibus.gateway.session;

import io.unibus.client.CallException;
import io.unibus.client.job.JobFailureException;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.GatewayException;
import java.time.Duration;
import java.util.Optional;

/** The error with which a program finishes an incoming stream, as the handler of a call or of a job throws it. */
public record HandlerError(CallException forCall, RuntimeException forJob) {
    static HandlerError read(JsonMap fields) {
        String code = fields.text("code").orElse(CallException.FAILED);
        String message = fields.text("message").orElse("the handler has failed");
        boolean isPermanent = fields.bool("permanent").orElse(false);
        Optional<Duration> delay = fields.integer("retry_after_ms").map(Duration::ofMillis);
        if (isPermanent && delay.isPresent()) {
            throw GatewayException.invalidParams("give permanent or retry_after_ms, not both");
        }
        CallException plain = new CallException(code, message);
        if (delay.isPresent()) {
            return new HandlerError(plain, JobFailureException.retryAfter(delay.get(), code, message));
        }
        return new HandlerError(plain, isPermanent ? JobFailureException.permanent(code, message) : plain);
    }
}
