package io.unibus.gateway.operation;

import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.internal.time.TypedTime;
import io.unibus.protocol.internal.time.TypedZone;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the fields of jobs, of schedules and of workers. */
final class JobParams {
    private JobParams() {}

    static JobRequest request(OpenRequest request, JsonMap params) {
        JobRequest job = JobRequest.to(params.requiredText("service"));
        job = FileOperations.contentOf(request, params).map(job::content).orElse(job);
        job = params.text("key").map(job::key).orElse(job);
        job = params.bool("rerun_expired").map(job::rerunExpired).orElse(job);
        job = Params.duration(params, "lease_ms").map(job::lease).orElse(job);
        job = Params.count(params, "attempts", Integer.MAX_VALUE)
                .map(job::attempts)
                .orElse(job);
        job = Params.within(params, "priority", Integer.MIN_VALUE, Integer.MAX_VALUE)
                .map(Long::intValue)
                .map(job::priority)
                .orElse(job);
        job = params.text("group").map(job::group).orElse(job);
        job = Params.duration(params, "time_limit_ms").map(job::timeLimit).orElse(job);
        job = Params.duration(params, "backoff_ms").map(job::backoff).orElse(job);
        job = params.integer("inline_limit").map(job::inlineLimit).orElse(job);
        JsonMap headers = params.object("headers").orElse(Json.object());
        for (String name : headers.fields().keySet()) {
            job = job.header(name, headers.requiredText(name));
        }
        return delayed(job, params);
    }

    static boolean takesFiles(JsonMap params) {
        return params.bool("takes_files").orElse(false);
    }

    private static JobRequest delayed(JobRequest job, JsonMap params) {
        Optional<Duration> delay = Params.duration(params, "delay_ms");
        Optional<Instant> at = params.text("at").map(JobParams::time);
        if (delay.isPresent() && at.isPresent()) {
            throw GatewayException.invalidParams("give delay_ms or at, not both");
        }
        return delay.map(job::delay).or(() -> at.map(job::at)).orElse(job);
    }

    private static Instant time(String text) {
        try {
            return TypedTime.parse(text, Optional.empty());
        } catch (IllegalArgumentException e) {
            throw GatewayException.invalidParams(
                    "the field at must be a time with its offset: " + e.getMessage() + "; in a URL, write + as %2B");
        }
    }

    static ZoneId zone(JsonMap params) {
        try {
            return TypedZone.parse(params.text("zone").orElse("UTC"));
        } catch (IllegalArgumentException e) {
            throw GatewayException.invalidParams("the field zone is not valid: " + e.getMessage());
        }
    }

    /** Returns the phases of a filter. An empty one is not absent, and matches no job. */
    static Optional<Set<JobPhase>> phases(JsonMap params) {
        return params.get("phases")
                .filter(value -> !value.equals(Json.NULL))
                .map(given ->
                        params.texts("phases").stream().map(JobParams::phase).collect(Collectors.toSet()));
    }

    private static JobPhase phase(String word) {
        List<String> words =
                Arrays.stream(JobPhase.values()).map(JsonViews::word).toList();
        if (!words.contains(word)) {
            throw GatewayException.invalidParams("the field phases takes only " + String.join(", ", words));
        }
        return JobPhase.valueOf(word.toUpperCase(Locale.ROOT));
    }

    static ServiceOffer offer(JsonMap params) {
        Optional<Integer> starts = Params.count(params, "rate_starts", Integer.MAX_VALUE);
        Optional<Duration> period = Params.duration(params, "rate_period_ms");
        if (starts.isPresent() != period.isPresent()) {
            throw GatewayException.invalidParams("a rate limit needs both rate_starts and rate_period_ms");
        }
        ServiceOffer offer = Params.offer(params)
                .dropOldResults(params.bool("drop_old_results").orElse(false))
                .parkAtOnce(params.bool("park_at_once").orElse(false));
        offer = params.integer("inline_limit").map(offer::inlineLimit).orElse(offer);
        return starts.isPresent() ? offer.rateLimit(starts.get(), period.orElseThrow()) : offer;
    }
}
