package io.unibus.client.internal.http;

import io.unibus.protocol.Generation;
import io.unibus.protocol.Headers;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/** The whole answer to a {@link NodeRequest}. Its body is not copied. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record NodeAnswer(AnswerHead head, byte[] body, Optional<SSLSession> sslSession) {
    public int status() {
        return head.status();
    }

    /** Returns the generation that the node tells; empty for a node of an earlier release, and for a proxy. */
    public Optional<Generation> generation() {
        return header(Headers.GENERATION).flatMap(Generation::parse);
    }

    public Optional<String> header(String name) {
        return head.header(name);
    }
}
