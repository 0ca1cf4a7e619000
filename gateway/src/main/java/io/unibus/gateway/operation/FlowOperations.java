package io.unibus.gateway.operation;

import io.unibus.client.internal.run.RunHost;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.SignalOutcome;
import io.unibus.client.job.SignalWait;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.FlowViews;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The methods for the sleeps, the children, the signals and the live output of jobs. */
final class FlowOperations {
    private FlowOperations() {}

    static void sleep(OpenRequest request, JsonMap params) {
        JobStream stream = WorkOperations.streamOf(request, params);
        String name = params.requiredText("name");
        Optional<Long> until = Params.within(params, "until_ms", 0, Long.MAX_VALUE);
        if (until.isPresent()) {
            pause(request, params, stream, name, until.get());
            return;
        }
        Duration duration = Duration.ofMillis(params.requiredInteger("duration_ms"));
        Function<IncomingJob, Boolean> sleep = job -> {
            job.storeSleep(name, duration);
            return true;
        };
        request.succeed(
                RunOperations.await(stream, params, host -> host.sleep(name, duration), sleep, over -> Json.object()));
    }

    private static void pause(OpenRequest request, JsonMap params, JobStream stream, String name, long until) {
        if (!params.bool("pending").orElse(false)
                || params.integer("duration_ms").isPresent()) {
            throw GatewayException.invalidParams("the field until_ms needs pending, and no duration_ms");
        }
        request.succeed(RunOperations.poll(stream, host -> host.pause(name, until), over -> Json.object()));
    }

    static void spawn(OpenRequest request, JsonMap params) {
        Params.requireArray(params, "children");
        Optional<String> name = params.text("name");
        Map<String, JobRequest> children = new LinkedHashMap<>();
        for (Json child : params.array("children")) {
            if (!(child instanceof JsonMap fields)) {
                throw GatewayException.invalidParams("the field children must be an array of objects");
            }
            if (children.put(fields.requiredText("name"), JobParams.request(request, fields)) != null) {
                throw GatewayException.invalidParams("two children have the same name: give each its own");
            }
        }
        JobStream stream = WorkOperations.streamOf(request, params);
        boolean isLast = !params.bool("more").orElse(false);
        if (params.bool("announce").orElse(false)) {
            String spawn = params.requiredText("name");
            request.succeed(stream.use(job -> {
                stream.programRun().host().announce(spawn, children, isLast);
                return Json.object().with("asleep", false);
            }));
            return;
        }
        FileOperations.storeJobs(
                request,
                List.copyOf(children.values()),
                () -> RunOperations.await(
                        stream,
                        params,
                        host -> host.spawn(
                                name.orElseThrow(
                                        () -> GatewayException.invalidParams("a pending spawn needs the field name")),
                                children),
                        job -> job.storeChildren(children),
                        spawned -> Json.object().with("children", JsonViews.list(spawned, FlowViews::child))));
    }

    static void join(OpenRequest request, JsonMap params) {
        JobStream stream = WorkOperations.streamOf(request, params);
        String name = params.requiredText("name");
        Params.requireArray(params, "children");
        JoinPager pager = stream.joins();
        long listed = Params.within(params, "listed", 0, Integer.MAX_VALUE).orElse(0L);
        List<String> children = pager.list(name, (int) listed, params.texts("children"));
        if (params.bool("more").orElse(false)) {
            request.succeed(Json.object().with("asleep", false));
            return;
        }
        Optional<Duration> timeout = Params.duration(params, "timeout_ms");
        int offset =
                Params.within(params, "offset", 0, children.size()).orElse(0L).intValue();
        Optional<JoinPager.Joined> kept = pager.unfinished(name, children);
        request.succeed(RunOperations.await(
                stream,
                params,
                host -> kept.or(() -> host.join(name, children, timeout)
                                .map(ended -> new JoinPager.Joined(name, children, ended.value(), ended.time())))
                        .map(joined -> new RunHost.Ended<>(joined, joined.time())),
                job -> kept.orElseGet(
                        () -> new JoinPager.Joined(name, children, job.storeJoin(name, children, timeout), 0)),
                joined -> Json.object().with("outcomes", Json.array(pager.page(joined, offset)))));
    }

    static void awaitSignal(OpenRequest request, JsonMap params) {
        String name = params.requiredText("name");
        SignalWait wait = waitOf(params);
        request.succeed(RunOperations.await(
                WorkOperations.streamOf(request, params),
                params,
                host -> host.signal(name, wait),
                job -> job.storeSignalWait(name, wait),
                heard -> heard.map(signal -> Json.object().with("signal", FlowViews.signal(signal)))
                        .orElse(Json.object())));
    }

    private static SignalWait waitOf(JsonMap params) {
        SignalWait wait = SignalWait.named(params.requiredText("signal"));
        wait = Params.endpoints(params, "allow")
                .map(Arrays::asList)
                .map(wait::allow)
                .orElse(wait);
        return Params.duration(params, "timeout_ms").map(wait::timeout).orElse(wait);
    }

    static JsonMap signal(OpenRequest request, JsonMap params) {
        String name = params.requiredText("name");
        Content content = Content.read(params).orElseGet(() -> new Content(MessageType.TEXT, new byte[0]));
        SignalOutcome outcome = JobOperations.find(request, params).signal(name, content.type(), content.bytes());
        JsonMap result = Json.object().with("changed", outcome != SignalOutcome.REPEATED);
        return outcome == SignalOutcome.PENDING ? result.with("pending", true) : result;
    }

    static JsonMap emit(IncomingJob job, JsonMap params) {
        Content part = Content.required(params);
        long stepTry = params.integer("step_try").orElse(0L);
        if (stepTry < 0 || stepTry > Integer.MAX_VALUE) {
            throw GatewayException.invalidParams("the field step_try must be from 0 to " + Integer.MAX_VALUE);
        }
        job.emitInStep(params.text("step").orElse(""), (int) stepTry, part.type(), part.bytes());
        return Json.object();
    }

    static void output(OpenRequest request, JsonMap params) {
        request.roomUntilItEnds(params);
        LiveOutput output = JobOperations.find(request, params).output();
        FollowStream.pass(request, limit -> output.next(limit).map(FlowViews::part), output::close);
    }
}
