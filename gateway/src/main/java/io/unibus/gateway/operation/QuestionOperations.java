package io.unibus.gateway.operation;

import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.OpenQuestion;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.FlowViews;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The methods with which jobs ask, and people answer. */
final class QuestionOperations {
    /** The parts that the stored name of a use adds to the handler's name. */
    private static final Pattern AROUND_NAME = Pattern.compile("\\Aask | ↻[0-9]+\\z");

    private QuestionOperations() {}

    static void ask(OpenRequest request, JsonMap params) {
        String name = params.requiredText("name");
        JobQuestion question = questionOf(AROUND_NAME.matcher(name).replaceAll(""), params);
        boolean inTurn = params.bool("in_turn").orElse(false);
        request.succeed(RunOperations.await(
                WorkOperations.streamOf(request, params),
                params,
                host -> host.ask(name, question, inTurn),
                job -> job.storeQuestion(name, question),
                given -> given.map(answer -> Json.object().with("answer", FlowViews.answer(answer)))
                        .orElse(Json.object())));
    }

    private static JobQuestion questionOf(String name, JsonMap params) {
        JobQuestion question = JobQuestion.of(name, params.requiredText("text")).choices(params.texts("choices"));
        if (!params.get("allow").orElse(Json.NULL).equals(Json.NULL)) {
            question = question.allow(params.texts("allow"));
        }
        return Params.duration(params, "timeout_ms").map(question::timeout).orElse(question);
    }

    static JsonMap list(OpenRequest request, JsonMap params) {
        String after = params.text("after").orElse("");
        Stream<OpenQuestion> all = params.text("job").isPresent()
                ? jobOf(request, params).questions().stream()
                : request.room(params).jobs().questions().stream();
        List<OpenQuestion> rest =
                all.filter(question -> cursorOf(question).compareTo(after) > 0).toList();
        List<Json> page = ListPage.of(rest, FlowViews::question);
        JsonMap result = Json.object().with("questions", Json.array(page));
        return page.size() < rest.size() ? result.with("next", cursorOf(rest.get(page.size() - 1))) : result;
    }

    /** Returns a text that sorts as the list does, so that it still serves when its question is answered. */
    private static String cursorOf(OpenQuestion question) {
        return HexFormat.of().toHexDigits(question.asked().toEpochMilli()) + question.id();
    }

    static JsonMap answer(OpenRequest request, JsonMap params) {
        String text = params.requiredText("text");
        return Json.object()
                .with("changed", jobOf(request, params).answer(text, params.text("comment"), params.text("question")));
    }

    static JsonMap askAgain(OpenRequest request, JsonMap params) {
        jobOf(request, params).askAgain(params.text("question"));
        return Json.object();
    }

    private static JobHandle jobOf(OpenRequest request, JsonMap params) {
        return JobOperations.find(request, params.with("id", params.requiredText("job")));
    }
}
