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
        return Json.object()
                .with("service", child.service())
                .with("type", child.content().type().value())
                .with("priority", child.priority())
                .with("attempts", child.attempts())
                .with("lease", child.lease().toString())
                .with("inline_limit", child.inlineLimit())
                .with("headers", JsonViews.headers(child.headers()))
                .withOptional("group", child.group())
                .withOptional("time_limit", child.timeLimit().map(Duration::toString))
                .withOptional("backoff", child.backoff().map(Duration::toString))
                .toString();
    }

    static JobRequest decode(JsonMap terms, ContentSpool body) {
        JobRequest child = JobRequest.to(terms.requiredText("service"))
                .content(JobContent.of(new MessageType(terms.requiredText("type")), body.size(), body::open))
                .priority((int) terms.requiredInteger("priority"))
                .attempts((int) terms.requiredInteger("attempts"))
                .lease(Duration.parse(terms.requiredText("lease")))
                .inlineLimit(terms.requiredInteger("inline_limit"));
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
        return child;
    }
}
