package io.unibus.gateway.loopback;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.nio.charset.StandardCharsets;

/** Ends an exchange with an error answer in the form of RFC 9457, with a stable {@code code} as a node has it. */
public final class HttpProblem extends RuntimeException {
    public static final String CONTENT_TYPE = "application/problem+json";

    private static final long serialVersionUID = 1;

    private final int status;
    private final String code;

    /** Takes as {@code detail} a sentence that says what is wrong and what to do. */
    public HttpProblem(int status, String code, String detail) {
        super(detail, null, false, false);
        this.status = status;
        this.code = code;
    }

    public int status() {
        return status;
    }

    public String code() {
        return code;
    }

    public JsonMap toJson() {
        return Json.object()
                .with("type", "urn:unibus:problem:" + code)
                .with("status", status)
                .with("code", code)
                .with("detail", String.valueOf(getMessage()));
    }

    /** Returns the body of the response. */
    public byte[] document() {
        return (toJson() + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
