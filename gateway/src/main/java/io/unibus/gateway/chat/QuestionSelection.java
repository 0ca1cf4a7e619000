package io.unibus.gateway.chat;

import io.unibus.client.job.OpenQuestion;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.FlowViews;
import io.unibus.gateway.view.JsonViews;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The open questions that the browser gets: the oldest ones, beginning with those that this member may answer. */
final class QuestionSelection {
    private static final int MAX_LISTED = 25;

    private QuestionSelection() {}

    /**
     * Returns those {@code questions}, the {@code total} of all, and how many of all are {@code mine} to answer.
     *
     * @param jobs their questions are added wherever they stand
     */
    static JsonMap of(List<OpenQuestion> open, List<String> jobs) {
        List<OpenQuestion> sorted = open.stream()
                .sorted(Comparator.comparing(question -> !question.mayAnswer()))
                .toList();
        List<OpenQuestion> listed = Stream.concat(
                        sorted.stream().limit(MAX_LISTED),
                        sorted.stream().skip(MAX_LISTED).filter(question -> jobs.contains(question.job())))
                .toList();
        return Json.object()
                .with("questions", JsonViews.list(listed, FlowViews::question))
                .with("total", open.size())
                .with("mine", open.stream().filter(OpenQuestion::mayAnswer).count());
    }
}
