package io.unibus.cli.call;

import io.unibus.client.CallException;
import io.unibus.gateway.forward.ForwardRequest;
import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.forward.HttpTarget;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.protocol.frame.MessageType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Turns a task into the request of {@code serve --http}. */
final class TaskRequests {
    /** A shorter body is sent with its length, since simple servers do not read chunks. */
    private static final int WHOLE_BODY_BYTES = 1 << 20;
    /** The caller of a GET or HEAD need not end its input, which may be a terminal. */
    private static final Duration OPTIONAL_BODY_WAIT = Duration.ofSeconds(1);

    private static final List<String> METHODS = List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE");
    /** The headers of a call that the server gets. Others could choose a virtual host, or pose as another caller. */
    private static final List<String> FORWARDED =
            List.of("accept", "content-type", "last-event-id", "traceparent", "tracestate");
    /** The types of a body whose sender has chosen none. Servers that take untyped JSON would refuse it under these. */
    private static final Set<MessageType> DEFAULT_TYPES = Set.of(MessageType.TEXT, MessageType.BYTES);

    private TaskRequests() {}

    static ForwardRequest of(ServiceTask task, HttpTarget target) throws IOException, InterruptedException {
        String method = task.headers().getOrDefault("http-method", "POST").toUpperCase(Locale.ROOT);
        if (!METHODS.contains(method)) {
            throw new CallException(
                    HttpBackend.BAD_REQUEST, "http-method must be one of " + String.join(", ", METHODS));
        }
        try {
            return request(task, method, target.resolve(task.headers().getOrDefault("http-path", "")));
        } catch (IllegalArgumentException e) {
            throw new CallException(HttpBackend.BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    private static ForwardRequest request(ServiceTask task, String method, String path)
            throws IOException, InterruptedException {
        List<HttpField> fields = fields(task);
        if ((method.equals("GET") || method.equals("HEAD")) && isSilent(task)) {
            return new ForwardRequest(method, path, fields, InputStream.nullInputStream(), 0);
        }
        byte[] start = task.body().readNBytes(WHOLE_BODY_BYTES);
        MessageType type = task.bodyType().get();
        if (!task.headers().containsKey("content-type")
                && !DEFAULT_TYPES.contains(type)
                && type.value().contains("/")) {
            fields.add(new HttpField("Content-Type", type.value()));
        }
        InputStream held = new ByteArrayInputStream(start);
        return start.length < WHOLE_BODY_BYTES
                ? new ForwardRequest(method, path, fields, held, start.length)
                : new ForwardRequest(
                        method,
                        path,
                        fields,
                        new SequenceInputStream(held, task.body()),
                        ForwardRequest.UNKNOWN_LENGTH);
    }

    /** Returns whether a caller neither begins nor ends its body in time. The thread that waits for that ends with the call. */
    private static boolean isSilent(ServiceTask task) throws InterruptedException {
        if (task.job().isPresent()) {
            return false;
        }
        Thread waiter = DaemonThreads.start("call-input", () -> {
            MessageType unused = task.bodyType().get();
        });
        waiter.join(OPTIONAL_BODY_WAIT.toMillis());
        return waiter.isAlive();
    }

    private static List<HttpField> fields(ServiceTask task) {
        List<HttpField> fields = new ArrayList<>(HttpField.ofCaller(task.caller(), task.callerName()));
        fields.add(new HttpField("User-Agent", "unibus"));
        task.headers().forEach((name, value) -> {
            if (FORWARDED.contains(name)) {
                fields.add(new HttpField(name, value));
            }
        });
        task.job().ifPresent(attempt -> {
            fields.add(new HttpField("Job-Id", attempt.id()));
            fields.add(new HttpField("Job-Attempt", Integer.toString(attempt.attempt())));
            attempt.tenant().ifPresent(name -> fields.add(new HttpField("Job-Tenant", HttpField.percentEncoded(name))));
            attempt.tick().ifPresent(tick -> fields.add(new HttpField("Job-Tick", tick.toString())));
            if (!attempt.tags().isEmpty()) {
                String query = attempt.tags().entrySet().stream()
                        .map(tag -> tag.getKey() + "=" + HttpField.percentEncoded(tag.getValue()))
                        .collect(Collectors.joining("&"));
                fields.add(new HttpField("Job-Tags", query));
            }
        });
        return fields;
    }
}
