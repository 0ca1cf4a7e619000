package io.unibus.cli.attempt;

import io.unibus.client.file.ContentSpool;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;

/** Converts the options of a child to JSON and back. Its body travels apart. */
public final class SpawnTerms {
    private SpawnTerms() {}

    public static String encode(JobRequest child) {
        JsonMap terms = Json.object()
                .with("service", child.service())
                .with("type", child.content().type().value())
                .with("priority", child.priority())
                .with("lease", child.lease().toString())
                .with("inline_limit", child.inlineLimit())
                .with("headers", JsonViews.headers(child.headers()))
                .with("tags", JsonViews.headers(child.tags()))
                .withOptional("tenant", child.tenant())
                .withOptional("group", child.group())
                .withOptional("time_limit", child.timeLimit().map(Duration::toString))
                .withOptional("backoff", child.backoff().map(Duration::toString));
        return (child.hasChosenAttempts() ? terms.with("attempts", child.attempts()) : terms).toString();
    }

    static JobRequest decode(JsonMap terms, ContentSpool body) {
        JobRequest child = JobRequest.to(terms.requiredText("service"))
                .content(JobContent.of(new MessageType(terms.requiredText("type")), body.size(), body::open))
                .priority((int) terms.requiredInteger("priority"))
                .lease(Duration.parse(terms.requiredText("lease")))
                .inlineLimit(terms.requiredInteger("inline_limit"));
        child = terms.get("attempts").isEmpty() ? child : child.attempts((int) terms.requiredInteger("attempts"));
        child = terms.text("tenant").map(child::tenant).orElse(child);
        child = terms.text("group").map(child::group).orElse(child);
        child = terms.text("time_limit")
                .map(Duration::parse)
                .map(child::timeLimit)
                .orElse(child);
        child = terms.text("backoff").map(Duration::parse).map(child::backoff).orElse(child);
        JsonMap headers = terms.object("headers").orElseThrow();
        for (String name : headers.fields().keySet()) {
            child = child.header(name, headers.requiredText(name));
        }
        JsonMap tags = terms.object("tags").orElseThrow();
        for (String name : tags.fields().keySet()) {
            child = child.tag(name, tags.requiredText(name));
        }
        return child;
    }
}
