package io.unibus.gateway.port.http;

import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.loopback.HttpProblem;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.hc.core5.http.impl.EnglishReasonPhraseCatalog;

/** The part that precedes the body of a response. It can be written to a client as it is. */
record ResponseHead(int status, String reason, List<HttpField> fields) {
    private static final Pattern NOT_IN_REASON = Pattern.compile("[^\\t -~\\x80-\\xFF]");
    private static final Pattern LENGTH = Pattern.compile("\\d{1,18}");

    ResponseHead {
        reason = NOT_IN_REASON.matcher(reason).replaceAll(" ");
        fields = HttpField.endToEnd(fields);
        if (status != 101 && (status < 200 || status > 999)) {
            throw new IllegalArgumentException("the status must be 101, or from 200 to 999");
        }
        if (!HttpField.joined(fields, "content-length").stream().allMatch(LENGTH.asMatchPredicate())) {
            throw new IllegalArgumentException("Content-Length must be one number");
        }
    }

    /** Returns the head for a body that unibus has made. */
    static ResponseHead of(int status, List<HttpField> fields, byte[] body) {
        List<HttpField> all = new ArrayList<>(fields);
        all.removeIf(field -> field.is("content-length"));
        all.add(new HttpField("Content-Length", Integer.toString(body.length)));
        return new ResponseHead(
                status,
                Objects.requireNonNullElse(EnglishReasonPhraseCatalog.INSTANCE.getReason(status, Locale.ROOT), ""),
                all);
    }

    static ResponseHead of(HttpProblem problem) {
        List<HttpField> fields = new ArrayList<>(List.of(new HttpField("Content-Type", HttpProblem.CONTENT_TYPE)));
        if (problem.status() == 401) {
            fields.add(new HttpField("WWW-Authenticate", "Bearer"));
        } else if (problem.status() == 503) {
            fields.add(new HttpField("Retry-After", "1"));
        }
        return of(problem.status(), fields, problem.document());
    }

    static ResponseHead decode(byte[] part) throws ProtocolException {
        return HeadCodec.decode(
                part,
                head -> new ResponseHead(
                        Math.toIntExact(head.requiredInteger("status")),
                        head.text("reason").orElse(""),
                        HeadCodec.fieldsOf(head)));
    }

    byte[] encode() {
        return HeadCodec.encode(Json.object().with("status", status).with("reason", reason), fields);
    }

    boolean isSwitch() {
        return status == 101;
    }

    Optional<Long> length() {
        return HttpField.joined(fields, "content-length").map(Long::valueOf);
    }
}
