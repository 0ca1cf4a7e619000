package io.unibus.gateway.view;

import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryEvent;
import io.unibus.client.internal.inspect.StoryValue;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Instant;

/** The stories of jobs in JSON, as {@code docs/guides/shell.md} describes them. */
public final class StoryViews {
    private StoryViews() {}

    public static JsonMap story(JobStory story) {
        return Json.object()
                .with("story", JsonViews.list(story.events(), StoryViews::event))
                .with("story_missing", story.missing())
                .withOptional(
                        "archived_by",
                        story.archivedBy().map(author -> author.member().nkey()));
    }

    public static JsonMap event(StoryEvent event) {
        StoryEvent.Source source = event.source();
        JsonMap fields = fieldsOf(event)
                .withOptional("at", source.time().map(Instant::toString))
                .withOptional("by", source.sender().map(Endpoint::nkey))
                .withOptional("by_name", source.senderName().map(MemberName::value));
        return source.isMissing()
                ? fields.with("missing", true)
                : source.value()
                        .map(value -> fields.with("value", value(value)))
                        .orElse(fields);
    }

    private static JsonMap fieldsOf(StoryEvent event) {
        if (event instanceof StoryEvent.Step step) {
            JsonMap fields = named("step", step.name()).with("step", step.storedName());
            return step.isFailure() ? fields.with("outcome", "failed") : fields;
        } else if (event instanceof StoryEvent.Undo undo) {
            JsonMap fields = named("undo", undo.name());
            return undo.isFailure() ? fields.with("outcome", "failed") : fields;
        } else if (event instanceof StoryEvent.Cancel) {
            return kind("cancel");
        } else if (event instanceof StoryEvent.Sleep sleep) {
            return named("sleep", sleep.name()).with("until", sleep.until().toString());
        } else if (event instanceof StoryEvent.Question question) {
            return named("question", question.name())
                    .with("question", question.id())
                    .withOptional("text", question.text())
                    .with("choices", JsonViews.list(question.choices(), Json::of))
                    .with("outcome", JsonViews.word(question.outcome()));
        } else if (event instanceof StoryEvent.Answer answer) {
            return named("answer", answer.name())
                    .with("question", answer.question())
                    .withOptional("text", answer.text())
                    .withOptional("comment", answer.comment())
                    .with("outcome", JsonViews.word(answer.outcome()));
        } else if (event instanceof StoryEvent.Signal signal) {
            return named("signal", signal.name()).with("outcome", JsonViews.word(signal.outcome()));
        } else if (event instanceof StoryEvent.TimedOut timeOut) {
            return named("timed-out", timeOut.name())
                    .with("awaited", JsonViews.word(timeOut.awaited()))
                    .withOptional("question", timeOut.question());
        } else if (event instanceof StoryEvent.Withdrawn withdrawn) {
            return named("withdrawn", withdrawn.name()).with("question", withdrawn.question());
        } else if (event instanceof StoryEvent.AskAgain request) {
            return named("ask-again", request.name()).with("question", request.question());
        } else if (event instanceof StoryEvent.Child child) {
            JsonMap fields = named("child", child.name())
                    .with("child", child.id())
                    .with("outcome", JsonViews.word(child.outcome()))
                    .withOptional("code", child.code());
            return child.isCancelling() ? fields.with("cancelling", true) : fields;
        } else if (event instanceof StoryEvent.FailedAttempt error) {
            return kind("error")
                    .with("attempt", error.attempt())
                    .with("code", error.code())
                    .with("text", error.text());
        } else if (event instanceof StoryEvent.Ended ended) {
            return kind("ended")
                    .with("outcome", JsonViews.word(ended.outcome()))
                    .withOptional("code", ended.code());
        }
        return kind("submitted");
    }

    private static JsonMap kind(String kind) {
        return Json.object().with("kind", kind);
    }

    private static JsonMap named(String kind, String name) {
        return kind(kind).with("name", name);
    }

    /** Shows any valid text as text, since the output of a command has no type. */
    private static JsonMap value(StoryValue value) {
        JsonMap fields = value.file()
                .map(id -> Json.object()
                        .with("type", value.type().value())
                        .with("file", Json.object().with("id", id).with("size", value.size())))
                .orElseGet(() -> new Content(value.type(), value.bytes()).toJson(/* isUntyped= */ true))
                .with("size", value.size());
        return value.isTruncated() ? fields.with("truncated", true) : fields;
    }
}
