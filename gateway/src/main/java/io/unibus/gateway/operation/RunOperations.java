package io.unibus.gateway.operation;

import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobSleepException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The methods with which a program has several waits of a job pending, and replays them in their order. */
final class RunOperations {
    private static final Pattern USE = Pattern.compile("[1-9][0-9]{0,8} .*", Pattern.DOTALL);

    private RunOperations() {}

    static void past(OpenRequest request, JsonMap params) {
        JobStream stream = WorkOperations.streamOf(request, params);
        RunHost host = stream.programRun().host();
        JsonMap past = stream.use(job -> Json.object()
                .with("events", JsonViews.list(host.past(), RunOperations::viewOf))
                .withAll(StepPages.pageOf(request, host, 0)));
        stream.answerWithSteps(request, past, /* fromStart= */ true);
    }

    static void note(OpenRequest request, JsonMap params) {
        Params.requireArray(params, "events");
        Optional<Boolean> isHeld = params.bool("held");
        RunHost host = WorkOperations.streamOf(request, params).programRun().host();
        host.note(params.array("events").stream().map(RunOperations::eventOf).toList());
        isHeld.ifPresent(host::setHeld);
        request.succeed(Json.object());
    }

    static void save(OpenRequest request, JsonMap params) {
        onHost(request, params, host -> host.save(params.texts("withdraw")));
    }

    static void park(OpenRequest request, JsonMap params) {
        onHost(request, params, host -> host.park(params.texts("waits")));
    }

    private static void onHost(OpenRequest request, JsonMap params, Consumer<RunHost> action) {
        JobStream stream = WorkOperations.streamOf(request, params);
        request.succeed(stream.use(job -> {
            action.accept(stream.programRun().host());
            return Json.object();
        }));
    }

    static void watch(OpenRequest request, JsonMap params) {
        RunHost.State state = wordOf(params, "state", RunHost.State.values());
        request.answerWith(
                WorkOperations.streamOf(request, params).programRun().watch(params.texts("waits"), state),
                wake -> Json.object()
                        .with("ready", JsonViews.list(wake.ready(), Json::of))
                        .with("park", wake.asksToPark()));
    }

    /** Answers a request for a wait or a spawn: with a poll if it has {@code pending}, and otherwise with a call that may end the attempt. */
    static <T> JsonMap await(
            JobStream stream,
            JsonMap params,
            Function<RunHost, Optional<RunHost.Ended<T>>> poll,
            Function<IncomingJob, T> call,
            Function<T, JsonMap> view) {
        try {
            return Json.object()
                    .with("asleep", false)
                    .withAll(stream.use(job -> params.bool("pending").orElse(false)
                            ? poll.apply(stream.programRun().host())
                                    .map(ended -> view.apply(ended.value()).with("ended_ms", ended.time()))
                                    .orElseGet(() -> Json.object().with("pending", true))
                            : view.apply(call.apply(job))));
        } catch (JobSleepException e) {
            return Json.object().with("asleep", true);
        }
    }

    private static RunEvent eventOf(Json event) {
        if (!(event instanceof JsonMap fields)
                || !USE.matcher(fields.requiredText("use")).matches()) {
            throw GatewayException.invalidParams(
                    "the field events must be an array of objects whose use is a number, a space and a name");
        }
        return new RunEvent(
                wordOf(fields, "kind", RunEvent.Kind.values()),
                fields.requiredText("use"),
                Params.duration(fields, "age_ms")
                        .orElseThrow(() -> GatewayException.invalidParams("the field age_ms is missing"))
                        .toMillis(),
                fields.text("outer").orElse(""),
                fields.bool("loose").orElse(false),
                fields.text("counts").orElse(""),
                fields.text("error").orElse(""));
    }

    private static JsonMap viewOf(RunEvent event) {
        JsonMap view = Json.object()
                .with("kind", wordFor(event.kind()))
                .with("use", event.operation())
                .with("age_ms", event.age())
                .withOptional("outer", unlessEmpty(event.outer()))
                .withOptional("counts", unlessEmpty(event.counts()))
                .withOptional("error", unlessEmpty(event.error()));
        return event.isLoose() ? view.with("loose", true) : view;
    }

    private static Optional<String> unlessEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    private static String wordFor(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static <E extends Enum<E>> E wordOf(JsonMap fields, String name, E[] values) {
        String word = fields.requiredText(name);
        return Stream.of(values)
                .filter(value -> wordFor(value).equals(word))
                .findFirst()
                .orElseThrow(() -> GatewayException.invalidParams("the field " + name + " must be one of "
                        + Stream.of(values).map(RunOperations::wordFor).toList()));
    }
}
