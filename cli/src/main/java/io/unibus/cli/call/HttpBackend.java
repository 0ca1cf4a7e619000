package io.unibus.cli.call;

import io.unibus.client.CallException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Sends one request to one HTTP server for each task, and streams the response back. Follows no redirect and uses no proxy. */
final class HttpBackend implements ServiceBackend {
    static final String BAD_REQUEST = "bad-request";

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);
    /** A shorter body is sent with its length, since simple servers do not read chunks. */
    private static final int WHOLE_BODY_BYTES = 1 << 20;

    private static final List<String> METHODS = List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE");
    /** The headers of a call that the server gets. Others could choose a virtual host, or pose as another caller. */
    private static final List<String> FORWARDED =
            List.of("accept", "content-type", "last-event-id", "traceparent", "tracestate");

    private final HttpTarget target;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(CONNECT_LIMIT)
            .build();

    HttpBackend(HttpTarget target) {
        this.target = target;
    }

    @Override
    public void run(ServiceTask task, OutputStream reply) throws IOException, InterruptedException {
        HttpResponse<Void> response = exchange(
                request(task),
                head -> task.isInQueue() && head.statusCode() / 100 != 2
                        ? BodySubscribers.discarding()
                        : BodySubscribers.ofByteArrayConsumer(piece -> piece.ifPresent(bytes -> write(bytes, reply))));
        int status = response.statusCode();
        if (status / 100 != 2) {
            throw task.isInQueue()
                    ? HttpFailures.inQueue(
                            status,
                            response.headers().firstValue("Retry-After"),
                            Clock.systemUTC().instant())
                    : HttpFailures.of(status);
        }
    }

    private HttpRequest request(ServiceTask task) throws IOException {
        String method = task.headers().getOrDefault("http-method", "POST").toUpperCase(Locale.ROOT);
        if (!METHODS.contains(method)) {
            throw new CallException(BAD_REQUEST, "http-method must be one of " + String.join(", ", METHODS));
        }
        try {
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(target.resolve(task.headers().getOrDefault("http-path", "")));
            describe(task, request);
            boolean hasBody = !method.equals("GET") && !method.equals("HEAD");
            return request.method(method, hasBody ? publisher(task.body()) : BodyPublishers.noBody())
                    .build();
        } catch (IllegalArgumentException e) {
            throw new CallException(BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    private static void describe(ServiceTask task, HttpRequest.Builder request) {
        task.headers().forEach((name, value) -> {
            if (FORWARDED.contains(name)) {
                request.header(name, value);
            }
        });
        request.header("Caller-Endpoint", task.caller().nkey());
        task.callerName()
                .ifPresent(name -> request.header(
                        "Caller-Name",
                        URLEncoder.encode(name.value(), StandardCharsets.UTF_8).replace("+", "%20")));
        task.job()
                .ifPresent(attempt -> request.header("Job-Id", attempt.id())
                        .header("Job-Attempt", Integer.toString(attempt.attempt())));
    }

    private static BodyPublisher publisher(InputStream body) throws IOException {
        byte[] start = body.readNBytes(WHOLE_BODY_BYTES);
        return start.length < WHOLE_BODY_BYTES
                ? BodyPublishers.ofByteArray(start)
                : BodyPublishers.ofInputStream(() -> new SequenceInputStream(new ByteArrayInputStream(start), body));
    }

    /** Sends a request. The response is pushed to its handler, since its stream would ignore an interrupt in Java 17. */
    private HttpResponse<Void> exchange(HttpRequest request, BodyHandler<Void> body)
            throws BackendDownException, InterruptedException {
        try {
            return http.send(request, body);
        } catch (ConnectException | HttpConnectTimeoutException e) {
            throw new BackendDownException("the worker cannot reach its server", e);
        } catch (IOException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof CallException refusal) {
                    throw refusal;
                }
            }
            CallException failure =
                    new CallException(CallException.FAILED, "the worker has no whole response from its server");
            failure.initCause(e);
            throw failure;
        }
    }

    private static void write(byte[] bytes, OutputStream reply) {
        try {
            reply.write(bytes);
            reply.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
