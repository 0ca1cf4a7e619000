package io.unibus.client;

import io.unibus.client.internal.http.AnswerHead;
import io.unibus.client.internal.http.NodeAnswer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Makes answers to HTTP requests that have crossed no socket. */
public final class InProcessResponse {
    private InProcessResponse() {}

    /** @param more further header fields */
    public static NodeAnswer of(FakeRoutes.Answer answer, Map<String, ?> more) {
        Map<String, List<String>> fields = new HashMap<>();
        fields.put("content-type", List.of(answer.contentType()));
        more.forEach((name, value) -> fields.put(name.toLowerCase(Locale.ROOT), List.of(value.toString())));
        return new NodeAnswer(new AnswerHead(answer.status(), true, fields), answer.body(), Optional.empty());
    }

    /** Returns an answer with the time of its node. */
    static NodeAnswer dated(NodeAnswer answer, Instant time) {
        return with(answer, "Date", DateTimeFormatter.RFC_1123_DATE_TIME.format(time.atOffset(ZoneOffset.UTC)));
    }

    static NodeAnswer with(NodeAnswer answer, String header, Object value) {
        Map<String, List<String>> fields = new HashMap<>(answer.head().headers());
        fields.put(header.toLowerCase(Locale.ROOT), List.of(value.toString()));
        return new NodeAnswer(new AnswerHead(answer.status(), true, fields), answer.body(), Optional.empty());
    }
}
