package io.unibus.gateway.loopback;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Ends an exchange with an error answer in the form of RFC 9457, with a stable {@code code} as a node has it. */
public final class HttpProblem extends RuntimeException {
    public static final String CONTENT_TYPE = "application/problem+json";

    private static final long serialVersionUID = 1;
    private static final JsonFactory JSON = new JsonFactory();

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

    byte[] document() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeStringField("type", "urn:unibus:problem:" + code);
            json.writeNumberField("status", status);
            json.writeStringField("code", code);
            json.writeStringField("detail", getMessage());
            json.writeEndObject();
            json.writeRaw('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
