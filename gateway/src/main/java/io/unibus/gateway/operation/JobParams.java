package io.unibus.gateway.operation;

import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IfBusy;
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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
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
        job = tenant(params).map(job::tenant).orElse(job);
        for (Map.Entry<String, String> tag : tags(params).entrySet()) {
            job = job.tag(tag.getKey(), tag.getValue());
        }
        return timed(job, params);
    }

    static Optional<String> tenant(JsonMap params) {
        return params.get("tenant")
                .filter(value -> !value.equals(Json.NULL))
                .map(value -> label(value, "the field tenant must be a string or an integer"));
    }

    /** Returns the tags. One without a value is refused, since a search would find too much without it. */
    static Map<String, String> tags(JsonMap params) {
        Map<String, String> tags = new LinkedHashMap<>();
        params.object("tags")
                .orElse(Json.object())
                .fields()
                .forEach((name, value) ->
                        tags.put(name, label(value, "the field tags must have strings or integers as its values")));
        return tags;
    }

    /** Takes an integer for its digits, since most ids are numbers. */
    private static String label(Json value, String refusal) {
        if (value instanceof Json.Text text) {
            return text.value();
        }
        if (value instanceof Json.Decimal number && number.literal().matches("-?\\d+")) {
            return number.literal();
        }
        throw GatewayException.invalidParams(refusal);
    }

    static boolean takesFiles(JsonMap params) {
        return params.bool("takes_files").orElse(false);
    }

    /** Refuses the options that contradict each other, of which a request would keep only the last. */
    private static JobRequest timed(JobRequest untimed, JsonMap params) {
        Optional<Duration> delay = Params.duration(params, "delay_ms");
        Optional<Instant> at = time(params, "at");
        Optional<Duration> debounce = Params.duration(params, "debounce_ms");
        Optional<IfBusy> ifBusy = params.text("if_busy").map(word -> constant(IfBusy.values(), "if_busy", word));
        if (delay.isPresent() && at.isPresent()) {
            throw GatewayException.invalidParams("give delay_ms or at, not both");
        }
        if (debounce.isPresent() && (delay.isPresent() || at.isPresent())) {
            throw GatewayException.invalidParams("a debounce is the job's delay: give no other delay or time with it");
        }
        if (debounce.isPresent() && ifBusy.orElse(IfBusy.REPLACE) != IfBusy.REPLACE) {
            throw GatewayException.invalidParams(
                    "a debounce replaces the waiting job of its group, so it cannot also wait or skip: give only one of them");
        }
        JobRequest job = ifBusy.map(untimed::ifBusy).orElse(untimed);
        job = delay.map(job::delay).orElse(job);
        job = at.map(job::at).orElse(job);
        job = debounce.map(job::debounce).orElse(job);
        return Params.duration(params, "max_delay_ms").map(job::maxDelay).orElse(job);
    }

    static Optional<Instant> time(JsonMap params, String name) {
        Optional<String> given = params.text(name);
        try {
            return given.map(text -> TypedTime.parse(text, Optional.empty()));
        } catch (IllegalArgumentException e) {
            throw GatewayException.invalidParams("the field " + name + " must be a time with its offset: "
                    + e.getMessage() + "; in a URL, write + as %2B");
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
                .map(given -> params.texts("phases").stream()
                        .map(word -> constant(JobPhase.values(), "phases", word))
                        .collect(Collectors.toSet()));
    }

    private static <E extends Enum<E>> E constant(E[] constants, String name, String word) {
        return Arrays.stream(constants)
                .filter(constant -> JsonViews.word(constant).equals(word))
                .findFirst()
                .orElseThrow(() -> GatewayException.invalidParams("the field " + name + " takes only "
                        + Arrays.stream(constants).map(JsonViews::word).collect(Collectors.joining(", "))));
    }

    static ServiceOffer offer(JsonMap params) {
        ServiceOffer offer = Params.offer(params)
                .dropOldResults(params.bool("drop_old_results").orElse(false))
                .parkAtOnce(params.bool("park_at_once").orElse(false));
        offer = params.integer("inline_limit").map(offer::inlineLimit).orElse(offer);
        offer = Params.count(params, "tenant_concurrency", Integer.MAX_VALUE)
                .map(offer::tenantConcurrency)
                .orElse(offer);
        offer = Params.count(params, "attempts", Integer.MAX_VALUE)
                .map(offer::attempts)
                .orElse(offer);
        offer = Params.duration(params, "retry_for_ms").map(offer::retryFor).orElse(offer);
        offer = Params.duration(params, "backoff_ms").map(offer::backoff).orElse(offer);
        offer = Params.duration(params, "time_limit_ms").map(offer::timeLimit).orElse(offer);
        offer = Params.count(params, "total_concurrency", Integer.MAX_VALUE)
                .map(offer::totalConcurrency)
                .orElse(offer);
        offer = offer.concurrency(
                Math.min(offer.concurrency(), offer.totalConcurrency().orElse(Integer.MAX_VALUE)));
        offer = rate(params, "rate", offer::rateLimit).orElse(offer);
        return rate(params, "tenant_rate", offer::tenantRate).orElse(offer);
    }

    private static Optional<ServiceOffer> rate(
            JsonMap params, String name, BiFunction<Integer, Duration, ServiceOffer> limited) {
        Optional<Integer> starts = Params.count(params, name + "_starts", Integer.MAX_VALUE);
        Optional<Duration> period = Params.duration(params, name + "_period_ms");
        if (starts.isPresent() != period.isPresent()) {
            throw GatewayException.invalidParams(
                    "a rate limit needs both " + name + "_starts and " + name + "_period_ms");
        }
        return starts.map(most -> limited.apply(most, period.orElseThrow()));
    }
}
