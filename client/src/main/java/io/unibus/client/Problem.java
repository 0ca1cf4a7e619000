package io.unibus.client;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A refusal in the form {@code application/problem+json}. Unknown fields are ignored, since a newer node may send more.
 */
record Problem(
        int status,
        String code,
        String title,
        String detail,
        Optional<Epoch> currentEpoch,
        List<Endpoint> missing,
        List<Endpoint> extra) {
    private static final int MAX_EXCERPT = 200;

    Problem {
        missing = List.copyOf(missing);
        extra = List.copyOf(extra);
    }

    static Problem of(int status, String code, String detail) {
        return new Problem(status, code, "", detail, Optional.empty(), List.of(), List.of());
    }

    /** Parses the body of any error answer. */
    static Problem read(int status, String contentType, byte[] body) {
        if (isProblemJson(contentType)) {
            try {
                return fromJson(status, JsonObject.parseAnswer(body));
            } catch (MalformedException e) {
                return foreign(status, body);
            }
        }
        return foreign(status, body);
    }

    Problem withDetail(String newDetail) {
        return new Problem(status, code, title, newDetail, currentEpoch, missing, extra);
    }

    String sentence() {
        String text = detail.isEmpty() ? title : detail;
        return text.isEmpty() ? code : text + " (" + code + ")";
    }

    private static boolean isProblemJson(String contentType) {
        return contentType.split(";", 2)[0].strip().equalsIgnoreCase("application/problem+json");
    }

    private static Problem fromJson(int status, JsonObject json) {
        return new Problem(
                status,
                json.string("code").orElse("http-" + status),
                json.string("title").orElse(""),
                json.string("detail").orElse(""),
                json.number("current_epoch").map(Epoch::new),
                json.strings("missing").stream().map(Endpoint::parse).toList(),
                json.strings("extra").stream().map(Endpoint::parse).toList());
    }

    /** Returns a problem for an answer that is not a node's, but that of a proxy or another server at this address. */
    private static Problem foreign(int status, byte[] body) {
        String excerpt = excerpt(body);
        return of(
                status,
                "http-" + status,
                "The answer is HTTP status " + status + " but not in the format of a unibus node; is the URL"
                        + " right, or is there a proxy in between?"
                        + (excerpt.isEmpty() ? "" : " It says: " + excerpt));
    }

    private static String excerpt(byte[] body) {
        byte[] start = Arrays.copyOf(body, Math.min(body.length, MAX_EXCERPT));
        String text = new String(start, StandardCharsets.UTF_8)
                .replaceAll("[\\p{Cntrl}\\s]+", " ")
                .strip();
        return body.length > MAX_EXCERPT ? text + "…" : text;
    }
}
