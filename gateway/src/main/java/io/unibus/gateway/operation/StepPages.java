package io.unibus.gateway.operation;

import io.unibus.client.internal.run.PastStep;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.job.JobQuestion;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.FlowViews;
import io.unibus.gateway.view.Item;
import io.unibus.gateway.view.JsonViews;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gives a replay the outcomes of many steps in one answer. */
final class StepPages {
    /** The size after which a page gets no further outcome. */
    private static final int PAGE_BYTES = 512 << 10;

    /** The time after which it gets none, since the step that waits for it may have a native time-out. */
    private static final long PAGE_NANOS = Duration.ofMillis(50).toNanos();

    private StepPages() {}

    static void read(OpenRequest request, JsonMap params) {
        int offset =
                Params.within(params, "offset", 0, Integer.MAX_VALUE).orElse(0L).intValue();
        JobStream stream = WorkOperations.streamOf(request, params);
        request.succeed(stream.use(job -> pageOf(request, stream.programRun().host(), offset)));
    }

    static JsonMap pageOf(OpenRequest request, RunHost host, int offset) {
        List<String> names = host.steps(offset);
        List<Json> outcomes = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        long start = System.nanoTime();
        for (String name : names) {
            count++;
            Optional<Item> view = host.outcomeIn(name).map(StepPages::viewOf);
            if (view.isPresent()) {
                outcomes.add(view.get().value().with("name", name));
                bytes += view.get().bytes();
            }
            if (bytes >= PAGE_BYTES
                    || System.nanoTime() - start > PAGE_NANOS
                    || request.session().outlet().isCongested()) {
                break;
            }
        }
        return Json.object().with("outcomes", Json.array(outcomes)).with("count", count);
    }

    private static Item viewOf(PastStep outcome) {
        if (outcome instanceof PastStep.Value step) {
            Item value = JsonViews.part(step.value());
            return new Item(Json.object().with("value", value.value()), value.bytes());
        }
        if (outcome instanceof PastStep.Answered answered) {
            JobQuestion question = answered.question();
            JsonMap view = Json.object()
                    .with("ended_ms", answered.time())
                    .with("text", question.text())
                    .with("choices", JsonViews.list(question.choices(), Json::of))
                    .with("allow", JsonViews.list(question.allowed(), Json::of))
                    .with("answer", FlowViews.answer(answered.answer()));
            return new Item(view, view.toBytes().length);
        }
        return new Item(Json.object().with("ended_ms", ((PastStep.EndedSleep) outcome).time()), 0);
    }
}
