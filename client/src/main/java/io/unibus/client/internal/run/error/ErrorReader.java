package io.unibus.client.internal.run.error;

import io.unibus.client.CallException;
import io.unibus.client.internal.call.HandlerErrors;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobSleepException;
import io.unibus.protocol.JsonObject;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes one stored error anew, and notes the fields that it must leave empty. */
final class ErrorReader {
    private static final int MAX_PLACES = 5;

    /** Stands for a value that was left out, or that this process cannot make. */
    private static final Object MISSING = new Object();

    private final ErrorClasses classes;
    private final Set<String> missingFields = new LinkedHashSet<>();

    ErrorReader(ErrorClasses classes) {
        this.classes = classes;
    }

    List<String> missingFields() {
        return List.copyOf(missingFields);
    }

    Throwable read(JsonObject data) throws UnrestorableException, ReflectiveOperationException {
        Optional<JsonObject> storedCause = data.object("cause");
        Throwable cause =
                storedCause.isPresent() && value(storedCause.get(), Throwable.class) instanceof Throwable found
                        ? found
                        : null;
        Throwable error = data.strings("java").isEmpty() ? ownError(data) : foreignError(data, cause);
        if (storedCause.isPresent() && cause == null) {
            missingFields.add(nameOf(error.getClass(), "cause"));
        }
        setCause(error, cause);
        for (JsonObject member : data.objects("members")) {
            error.addSuppressed(read(member));
        }
        error.setStackTrace(data.strings("at").stream()
                .limit(MAX_PLACES)
                .map(place -> place.split("\\|", -1))
                .filter(parts -> parts.length == 4 && parts[3].matches("-?[0-9]{1,9}"))
                .map(parts -> new StackTraceElement(
                        parts[0], parts[1], parts[2].isEmpty() ? null : parts[2], Integer.parseInt(parts[3])))
                .toArray(StackTraceElement[]::new));
        return error;
    }

    private static Throwable ownError(JsonObject data) throws UnrestorableException {
        String code = data.string("code")
                .orElseThrow(() -> new UnrestorableException(
                        data.bool("unstored").isPresent()
                                ? "its worker could not store it: catch it inside the step"
                                : "a worker in another language has stored it: let such a worker run this job"));
        String message = data.requiredString("message");
        Optional<Long> delay = data.number("delay_ms");
        if (delay.isPresent()) {
            return JobFailureException.retryAfter(Duration.ofMillis(delay.get()), code, message);
        }
        return data.bool("permanent").orElse(false)
                ? JobFailureException.permanent(code, message)
                : new CallException(code, message);
    }

    private Throwable foreignError(JsonObject data, @Nullable Throwable cause)
            throws UnrestorableException, ReflectiveOperationException {
        Class<? extends Throwable> type = classes.errorClass(data.strings("java"));
        if (type == JobSleepException.class) {
            throw new UnrestorableException("a JobSleepException is no failure of a step");
        }
        JsonObject stored = data.object("fields").orElseThrow();
        Map<Class<?>, Map<String, Object>> fields = fieldsOf(type, stored);
        PlatformError base = PlatformError.of(type);
        Map<String, Object> arguments = argumentsOf(base, stored);
        if (cause != null) {
            arguments.put("getCause", cause);
        }
        String text = data.string("text").orElse(null);
        Throwable error = create(type, base, arguments, text, fields);
        setCause(error, cause);
        // A class that adds its fields or its cause to its message has now added them twice.
        String shown = HandlerErrors.messageOf(error).orElse("");
        int start = text == null || text.equals(shown) ? -1 : shown.indexOf(text);
        if (text != null && start >= 0) {
            String before = shown.substring(0, start);
            String after = shown.substring(start + text.length());
            if (text.startsWith(before) && text.substring(start).endsWith(after)) {
                return create(type, base, arguments, text.substring(start, text.length() - after.length()), fields);
            }
        }
        return error;
    }

    /** Returns the values that are not null, by the getters that have given them. */
    private Map<String, Object> argumentsOf(PlatformError base, JsonObject stored)
            throws UnrestorableException, ReflectiveOperationException {
        Map<String, Object> arguments = new HashMap<>();
        for (String getter : base.getters()) {
            Optional<JsonObject> argument = stored.object(getter + "()");
            Object value = argument.isPresent() ? value(argument.get(), Object.class) : null;
            if (MISSING.equals(value)) {
                missingFields.add(nameOf(base.type(), getter + "()"));
            } else if (value != null) {
                arguments.put(getter, value);
            }
        }
        return arguments;
    }

    /** Returns the values that are not null, by the classes that declare their fields. */
    private Map<Class<?>, Map<String, Object>> fieldsOf(Class<?> type, JsonObject stored)
            throws UnrestorableException, ReflectiveOperationException {
        Map<Class<?>, Map<String, Object>> fields = new LinkedHashMap<>();
        for (Map.Entry<String, Field> entry : ErrorClasses.fieldsOf(type).entrySet()) {
            Field field = entry.getValue();
            Optional<JsonObject> data = stored.object(entry.getKey());
            Class<?> boxed = MethodType.methodType(field.getType()).wrap().returnType();
            Object value = data.isPresent() ? value(data.get(), boxed) : MISSING;
            if (value != null && (MISSING.equals(value) || !boxed.isInstance(value))) {
                missingFields.add(nameOf(type, field.getName()));
            } else if (value != null) {
                fields.computeIfAbsent(field.getDeclaringClass(), owner -> new HashMap<>())
                        .put(field.getName(), value);
            }
        }
        return fields;
    }

    private Throwable create(
            Class<? extends Throwable> type,
            PlatformError base,
            Map<String, Object> arguments,
            @Nullable String message,
            Map<Class<?>, Map<String, Object>> fields)
            throws ReflectiveOperationException {
        Throwable error = base.create(
                type,
                base.getters().stream()
                        .map(getter -> getter.equals("getMessage") ? message : arguments.get(getter))
                        .toArray());
        for (Map.Entry<Class<?>, Map<String, Object>> own : fields.entrySet()) {
            FieldAccess.set(error, own.getKey(), own.getValue()).forEach(name -> missingFields.add(nameOf(type, name)));
        }
        return error;
    }

    private void setCause(Throwable error, @Nullable Throwable cause) {
        try {
            if (cause != null && error.getCause() == null) {
                error.initCause(cause);
            }
        } catch (RuntimeException e) { // of a class that forbids it
            missingFields.add(nameOf(error.getClass(), "cause"));
        }
    }

    private @Nullable Object value(JsonObject data, Class<?> expected)
            throws UnrestorableException, ReflectiveOperationException {
        Optional<JsonObject> error = data.object("error");
        Optional<JsonObject> optional = data.object("optional");
        String type = data.string("type").orElse("");
        if (data.bool("null").isPresent()) {
            return null;
        } else if (error.isPresent()) {
            return read(error.get());
        } else if (optional.isPresent()) {
            Object content = value(optional.get(), Object.class);
            return MISSING.equals(content) ? MISSING : Optional.ofNullable(content);
        } else if (data.string("enum").isPresent()) {
            return constant(data, expected);
        }
        return switch (type) {
            case "List" -> items(data, new ArrayList<>());
            case "Set" -> items(data, new LinkedHashSet<>());
            case "Map" -> entries(data);
            default -> PlainValues.parse(type, data.string("text").orElse("")).orElse(MISSING);
        };
    }

    private Object constant(JsonObject data, Class<?> expected) {
        String name = data.requiredString("enum");
        return Optional.ofNullable(expected.getClassLoader())
                .flatMap(loader -> ErrorClasses.load(name, loader))
                .or(() -> classes.load(name))
                .filter(type -> type.isEnum() && expected.isAssignableFrom(type))
                .stream()
                .<Object>flatMap(type -> Arrays.stream(type.getEnumConstants()))
                .filter(constant -> ((Enum<?>) constant).name().equals(data.requiredString("name")))
                .findFirst()
                .orElse(MISSING);
    }

    private Object items(JsonObject data, Collection<@Nullable Object> items)
            throws UnrestorableException, ReflectiveOperationException {
        for (JsonObject item : data.objects("items")) {
            items.add(value(item, Object.class));
        }
        return items.contains(MISSING) ? MISSING : items;
    }

    private Object entries(JsonObject data) throws UnrestorableException, ReflectiveOperationException {
        Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
        for (JsonObject pair : data.objects("items")) {
            entries.put(
                    value(pair.object("key").orElseThrow(), Object.class),
                    value(pair.object("value").orElseThrow(), Object.class));
        }
        return entries.containsKey(MISSING) || entries.containsValue(MISSING) ? MISSING : entries;
    }

    private static String nameOf(Class<?> type, String field) {
        return type.getName().substring(type.getName().lastIndexOf('.') + 1) + "." + field;
    }
}
