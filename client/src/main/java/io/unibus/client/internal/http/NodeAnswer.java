package io.unibus.client.internal.http;

import java.util.Optional;
import javax.net.ssl.SSLSession;

/** The whole answer to a {@link NodeRequest}. Its body is not copied. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record NodeAnswer(AnswerHead head, byte[] body, Optional<SSLSession> sslSession) {
    public int status() {
        return head.status();
    }

    public Optional<String> header(String name) {
        return head.header(name);
    }
}
