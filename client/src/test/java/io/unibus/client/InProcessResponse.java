package io.unibus.client;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;
import javax.net.ssl.SSLSession;

/** An answer to an HTTP request that has crossed no socket. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record InProcessResponse(HttpRequest request, int statusCode, HttpHeaders headers, byte[] body)
        implements HttpResponse<byte[]> {
    /** @param more further header fields */
    static InProcessResponse of(HttpRequest request, FakeRoutes.Answer answer, Map<String, ?> more) {
        Map<String, List<String>> fields = new HashMap<>();
        fields.put("Content-Type", List.of(answer.contentType()));
        more.forEach((name, value) -> fields.put(name, List.of(value.toString())));
        return new InProcessResponse(
                request, answer.status(), HttpHeaders.of(fields, (name, value) -> true), answer.body());
    }

    /** Returns an answer with the time of its node. */
    static InProcessResponse dated(HttpResponse<byte[]> answer, Instant time) {
        Map<String, List<String>> fields = new HashMap<>(answer.headers().map());
        fields.put("Date", List.of(DateTimeFormatter.RFC_1123_DATE_TIME.format(time.atOffset(ZoneOffset.UTC))));
        return new InProcessResponse(
                answer.request(), answer.statusCode(), HttpHeaders.of(fields, (name, value) -> true), answer.body());
    }

    /** Returns the body of a request, which an array publishes on the calling thread. */
    static byte[] bodyOf(HttpRequest request) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        request.bodyPublisher().orElseThrow().subscribe(new Flow.Subscriber<ByteBuffer>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(ByteBuffer part) {
                byte[] bytes = new byte[part.remaining()];
                part.get(bytes);
                body.writeBytes(bytes);
            }

            @Override
            public void onError(Throwable failure) {
                throw new IllegalStateException("the body of a request cannot be read", failure);
            }

            @Override
            public void onComplete() {}
        });
        return body.toByteArray();
    }

    @Override
    public Optional<HttpResponse<byte[]>> previousResponse() {
        return Optional.empty();
    }

    @Override
    public Optional<SSLSession> sslSession() {
        return Optional.empty();
    }

    @Override
    public URI uri() {
        return request.uri();
    }

    @Override
    public HttpClient.Version version() {
        return HttpClient.Version.HTTP_1_1;
    }
}
