package io.unibus.gateway.view;

import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.OutputPart;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SharedValue;
import io.unibus.client.job.ValueWatch;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.chain.MemberName;
import java.time.Instant;
import java.util.Optional;

/** Children, signals, questions, live output and shared values, as the protocol shows them. */
public final class FlowViews {
    private FlowViews() {}

    public static JsonMap child(ChildJob child) {
        return Json.object().with("name", child.name()).with("id", child.id());
    }

    public static JsonMap outcome(ChildOutcome outcome) {
        JsonMap child = child(outcome.child());
        return outcome.result()
                .map(result -> child.with("result", JobViews.result(result, true)))
                .orElseGet(() -> child.with(
                        "error",
                        GatewayException.of(outcome.error().orElseThrow()).toJson()));
    }

    public static JsonMap signal(JobSignal signal) {
        return JobViews.signal(new JobDetails.SignalInfo(signal.name(), signal.sender(), signal.senderName()))
                .withAll(content(signal.content()));
    }

    public static JsonMap question(OpenQuestion question) {
        return Json.object()
                .with("id", question.id())
                .with("job", question.job())
                .with("service", question.service())
                .with("name", question.name())
                .with("text", question.text())
                .with("choices", JsonViews.list(question.choices(), Json::of))
                .with("allow", JsonViews.list(question.allowed(), Json::of))
                .with("asked_at", question.asked().toString())
                .withOptional("due_at", question.deadline().map(Instant::toString))
                .with("may_answer", question.mayAnswer());
    }

    public static JsonMap answer(JobAnswer answer) {
        return Json.object()
                .with("text", answer.text())
                .withOptional("comment", answer.comment())
                .with("sender", answer.sender().nkey())
                .withOptional("sender_name", answer.senderName().map(MemberName::value));
    }

    public static Item part(OutputPart part) {
        return new Item(
                content(part.content())
                        .with("attempt", part.attempt())
                        .with("restarted", part.restarted())
                        .with("gap", part.gap()),
                (int) part.content().size());
    }

    public static JsonMap info(RoomValues.ValueInfo value) {
        return Json.object()
                .with("name", value.name())
                .with("version", value.version())
                .with("writer", value.writer().nkey())
                .withOptional("writer_name", value.writerName().map(MemberName::value));
    }

    /** Returns an object with the field {@code value}, or an empty one. */
    public static JsonMap found(Optional<SharedValue> value) {
        return value.map(present -> Json.object().with("value", value(present))).orElse(Json.object());
    }

    private static JsonMap value(SharedValue value) {
        return info(new RoomValues.ValueInfo(value.name(), value.version(), value.writer(), value.writerName()))
                .withAll(content(value.content()));
    }

    public static Item change(ValueWatch.ValueChange change) {
        return new Item(
                Json.object().with("name", change.name()).withAll(found(change.value())),
                change.value().map(value -> (int) value.content().size()).orElse(0));
    }

    private static JsonMap content(JobContent content) {
        return FileViews.content(content, false);
    }
}
