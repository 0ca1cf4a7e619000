package io.unibus.cli.options;

import io.unibus.client.job.JobContent;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.FileViews;
import io.unibus.protocol.frame.MessageType;

/** Shows the content of a result, a signal or a value for {@code --json}. */
public final class ContentJson {
    private ContentJson() {}

    /** Returns its fields. The output of a command has no type, so any valid text is shown as text. */
    public static JsonMap of(JobContent content) {
        return FileViews.reference(content)
                .orElseGet(() -> new Content(MessageType.TEXT, content.bytes()).toJson())
                .with("type", content.type().value());
    }
}
