package io.unibus.client.internal.run.error;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.client.CallException;
import io.unibus.client.internal.call.HandlerErrors;
import io.unibus.client.job.JobFailureException;
import io.unibus.protocol.JsonWriter;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes one error within some limits, without the credentials that hang on it. A value that it leaves out is an empty object. */
final class ErrorWriter {
    static final int MAX_BYTES = 4_096;

    private static final Pattern CREDENTIAL = Pattern.compile(
            "(passw(or)?d|secret|authorization|cookies?|credentials?|headers|(api|access|private|secret).?key"
                    + "|(access|refresh|auth|api).?token)$",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern CONTEXT =
            Pattern.compile("(request|config|options|settings|session|properties|^env)$", Pattern.CASE_INSENSITIVE);
    private static final Pattern IN_RESPONSE = Pattern.compile("response\\.", Pattern.CASE_INSENSITIVE);
    private static final Pattern IN_TEXT = Pattern.compile(
            "(?<=://)[^/\\s@'\"]+(?=@)|([?&][\\w-]{0,40}(?:key|token|secret|password|sig|signature|credential)="
                    + "|(?:secret|password|token|api_?key)['\"]: ?['\"])[^&\\s'\"]+",
            Pattern.CASE_INSENSITIVE);
    private static final int MESSAGE_LENGTH = 500;
    private static final int FIELD_DEPTH = 12;

    /** The most levels below the error, characters of a message, and suppressed errors. */
    record Limits(int depth, int length, int items) {}

    private final Limits limits;
    private final ErrorClasses classes;

    /** The most bytes of a field; 0 inside a field, which is measured as a whole. */
    private final int fieldBytes;

    private int values;

    ErrorWriter(Limits limits, int fieldBytes, ErrorClasses classes) {
        this.fieldBytes = fieldBytes;
        this.limits = limits;
        this.classes = classes;
    }

    /** Returns the text of an error; empty if these limits are too wide for it. */
    Optional<String> write(Throwable error) {
        return guarded(() -> JsonWriter.object(json -> error(error, 0, json)))
                .filter(bytes -> bytes.length <= MAX_BYTES)
                .map(bytes -> new String(bytes, UTF_8));
    }

    private void error(Throwable error, int level, JsonWriter json) {
        count();
        int length = Math.max(limits.length(), level == 0 ? MESSAGE_LENGTH : 0);
        if (error instanceof CallException own) {
            json.field("code", own.code());
            json.field("message", safe(own.getMessage(), length));
        } else if (error instanceof JobFailureException own) {
            json.field("code", own.code());
            json.field("message", safe(String.valueOf(own.getMessage()), length));
            own.delay()
                    .ifPresentOrElse(
                            delay -> json.field("delay_ms", delay.toMillis()), () -> json.field("permanent", true));
        } else {
            json.strings("java", classes.namesOf(error.getClass()));
            state(error, level, length, json);
        }
        if (level == 0 || limits.depth() > 2) {
            json.strings(
                    "at",
                    HandlerErrors.placesOf(error).stream()
                            .map(ErrorWriter::textOf)
                            .toList());
        }
        guarded(error::getCause).ifPresent(cause -> json.object("cause", part -> value(cause, "", level, part)));
        List<Throwable> members =
                Arrays.stream(error.getSuppressed()).limit(limits.items()).toList();
        if (!members.isEmpty() && level < limits.depth()) {
            json.array("members", members, (member, part) -> error(member, level + 1, part));
        }
    }

    private static String textOf(StackTraceElement frame) {
        return String.join(
                "|",
                frame.getClassName(),
                frame.getMethodName(),
                Objects.toString(frame.getFileName(), ""),
                String.valueOf(frame.getLineNumber()));
    }

    private void state(Throwable error, int level, int length, JsonWriter json) {
        guarded(error::getMessage).ifPresent(message -> json.field("text", safe(message, length)));
        PlatformError base = guarded(() -> PlatformError.of(error.getClass())).orElseThrow();
        json.object("fields", fields -> {
            for (String getter : base.getters()) {
                if (!getter.equals("getMessage") && !getter.equals("getCause")) {
                    Optional<Object> value =
                            guarded(() -> base.type().getMethod(getter).invoke(error));
                    fields.object(getter + "()", part -> field(value.orElse(null), getter, level, part));
                }
            }
            guarded(() -> ErrorClasses.fieldsOf(error.getClass()))
                    .orElse(Map.of())
                    .forEach((name, field) -> guarded(() -> Optional.ofNullable(FieldAccess.get(error, field)))
                            .map(value -> value.map(each ->
                                    name.equals("message") && each instanceof String text ? safe(text, length) : each))
                            .ifPresent(value ->
                                    fields.object(name, part -> field(value.orElse(null), name, level, part))));
        });
    }

    /** Writes a field unchanged, or leaves it out if it is too large. */
    private void field(@Nullable Object value, String name, int level, JsonWriter json) {
        if (fieldBytes == 0 || value instanceof Throwable) {
            value(value, name, level, json);
            return;
        }
        count();
        Limits inside = new Limits(FIELD_DEPTH, limits.length(), limits.items());
        Consumer<JsonWriter> whole = part -> new ErrorWriter(inside, 0, classes).value(value, name, 0, part);
        if (guarded(() -> JsonWriter.object(whole).length <= fieldBytes).orElse(false)) {
            whole.accept(json);
        }
    }

    private void value(@Nullable Object value, String name, int level, JsonWriter json) {
        count();
        if (value == null) {
            json.field("null", true);
        } else if (value instanceof Enum<?> constant) {
            json.field("enum", constant.getDeclaringClass().getName());
            json.field("name", constant.name());
        } else if (value instanceof Throwable error) {
            if (level < limits.depth()) {
                json.object("error", part -> error(error, level + 1, part));
            }
        } else if (value instanceof Number
                || value instanceof Boolean
                || !CREDENTIAL.matcher(name).find()) {
            PlainValues.typeOf(value)
                    .ifPresentOrElse(
                            type -> {
                                String text = PlainValues.textOf(value);
                                if (text.length() <= MAX_BYTES
                                        && !(IN_RESPONSE.matcher(name).find()
                                                && IN_TEXT.matcher(text).find())) {
                                    json.field("type", type);
                                    json.field("text", text);
                                }
                            },
                            () -> collection(value, name, level, json));
        }
    }

    /** Writes only the collections of the JDK, since another may load its items from a database. */
    private void collection(Object value, String name, int level, JsonWriter json) {
        if (level >= limits.depth() || !ErrorClasses.isOfPlatform(value.getClass())) {
            return;
        }
        if (value instanceof Optional<?> optional) {
            json.object("optional", part -> value(optional.orElse(null), name, level + 1, part));
        } else if (value instanceof Collection<?> items) {
            json.field("type", value instanceof Set ? "Set" : "List");
            json.array("items", items, (item, part) -> value(item, name + ".", level + 1, part));
        } else if (value instanceof Map<?, ?> map && !CONTEXT.matcher(name).find()) {
            json.field("type", "Map");
            json.array("items", map.entrySet(), (entry, pair) -> {
                pair.object("key", part -> value(entry.getKey(), "", level + 1, part));
                pair.object("value", part -> value(entry.getValue(), name + "." + entry.getKey(), level + 1, part));
            });
        }
    }

    private void count() {
        if (++values > MAX_BYTES / 8) {
            throw new IllegalStateException("the limits are too wide for this error");
        }
    }

    private static String safe(String text, int length) {
        return cut(IN_TEXT.matcher(cut(text, 4 * MAX_BYTES)).replaceAll("$1***"), length);
    }

    private static String cut(String text, int length) {
        return text.length() <= length
                ? text
                : text.substring(0, length * 3 / 4) + "[...]" + text.substring(text.length() - length / 4 + 5);
    }

    /** Returns the result of code that may be a program's; empty if it is null, or if that throws. */
    private static <T> Optional<T> guarded(Callable<T> code) {
        try {
            return Optional.ofNullable(code.call());
        } catch (Throwable e) {
            return Optional.empty();
        }
    }
}
