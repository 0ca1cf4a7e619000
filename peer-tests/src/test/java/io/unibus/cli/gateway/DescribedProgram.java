package io.unibus.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.api.GatewayDescription;
import io.unibus.api.GatewayDescription.Field;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A program at a gateway's pipes that compares all fields with {@code api/gateway.txt}, and notes which ones have occurred.
 * Params are JSON with single quotes.
 */
final class DescribedProgram {
    /** A value that fits no param. */
    private static final Json MISFIT = Json.parse("[0.5]");

    private final PipeProgram program;
    private final GatewayDescription description;
    private final Map<Json, String> sections = new HashMap<>();
    private final Set<Field> seenFields = new HashSet<>();
    private final Set<String> seenEvents = new HashSet<>();

    /** For each operation that was used, the optional params that no request has left out. */
    private final Map<String, Set<String>> alwaysGiven = new HashMap<>();

    DescribedProgram(PipeProgram program, GatewayDescription description) {
        this.program = program;
        this.description = description;
    }

    /** Begins a request. The first request of an operation also shows that the gateway reads each described param. */
    Json begin(String operation, String params) throws Exception {
        JsonMap given = (JsonMap) Json.parse("{" + params.replace('\'', '"') + "}");
        List<Field> fields = description.fields("operation " + operation, "param");
        check(given, fields);
        if (!alwaysGiven.containsKey(operation)) {
            assertRead(operation, fields, given::withAll);
        }
        alwaysGiven
                .computeIfAbsent(
                        operation,
                        first -> fields.stream()
                                .filter(Field::isOptional)
                                .map(Field::name)
                                .collect(Collectors.toCollection(HashSet::new)))
                .retainAll(given.fields().keySet());
        Json id = program.begin(operation, params);
        sections.put(id, "operation " + operation);
        return id;
    }

    /** Gives each field a value of the wrong type. The gateway would ignore a field that it no longer knows. */
    private void assertRead(String operation, List<Field> fields, UnaryOperator<JsonMap> toParams) throws Exception {
        for (Field field : fields) {
            if (field.name().equals("stream")) {
                continue; // any value may name a stream that has ended
            }
            String params =
                    toParams.apply(Json.object().with(field.name(), MISFIT)).toString();
            JsonMap response = program.next(program.begin(operation, params.substring(1, params.length() - 1)));
            assertThat(response.toString())
                    .as("%s with %s", operation, params)
                    .contains("invalid-params", "field " + field.name() + " ");
            seenFields.add(field);
            for (String type : field.alternatives()) {
                assertRead(
                        operation,
                        description.fieldsOf(type),
                        inner -> toParams.apply(withInner(toParams.apply(Json.object()), field.name(), inner)));
                if (type.startsWith("[")) {
                    assertRead(
                            operation,
                            description.fieldsOf(type.substring(1, type.length() - 1)),
                            inner -> toParams.apply(
                                    withFirstElement(toParams.apply(Json.object()), field.name(), inner)));
                }
            }
        }
    }

    /** Returns an object param in which some fields are replaced. The others stay, since they may be required. */
    private static JsonMap withInner(JsonMap params, String name, JsonMap replaced) {
        JsonMap given = params.get(name).orElse(Json.NULL) instanceof JsonMap fields ? fields : Json.object();
        return Json.object().with(name, given.withAll(replaced));
    }

    /** Returns an array param with only its first element, in which some fields are replaced. */
    private static JsonMap withFirstElement(JsonMap params, String name, JsonMap replaced) {
        return Json.object()
                .with(name, Json.array(List.of(((JsonMap) params.array(name).get(0)).withAll(replaced))));
    }

    JsonMap ask(String operation, String params) throws Exception {
        return result(begin(operation, params));
    }

    Json open(String operation, String params) throws Exception {
        Json stream = begin(operation, params);
        notification(stream, "open");
        return stream;
    }

    JsonMap result(Json id) throws InterruptedException {
        return check(program.result(id), fields(id, "result"));
    }

    JsonMap error(Json id) throws InterruptedException {
        return check(program.next(id).object("error").orElseThrow(), description.fieldsOf("error"));
    }

    JsonMap notification(Json stream, String name) throws InterruptedException {
        return check(program.notification(stream, name), description.fields("notification " + name, "field"));
    }

    JsonMap item(Json stream) throws InterruptedException {
        return check(value(stream), fields(stream, "item"));
    }

    /** Reads events up to one of the given kind. */
    void eventsUntil(Json stream, String last) throws InterruptedException {
        String kind;
        do {
            JsonMap event = value(stream);
            kind = event.requiredText("kind");
            List<Field> fields = new ArrayList<>(fields(stream, "item"));
            fields.addAll(description.fields("event " + kind, "field"));
            check(event, fields);
            seenEvents.add(kind);
        } while (!kind.equals(last));
    }

    /** Asserts that all that is described has occurred, and that each optional param was left out once. */
    void assertAllOccurred() {
        assertThat(alwaysGiven.keySet()).as("operations").hasSameElementsAs(description.names("operation"));
        assertThat(seenEvents).as("events").hasSameElementsAs(description.names("event"));
        alwaysGiven.forEach((operation, names) -> assertThat(names)
                .as("optional params that each %s had", operation)
                .isEmpty());
        assertThat(description.sections().stream()
                        .flatMap(section -> Stream.of("param", "result", "item", "field")
                                .map(keyword -> description.fields(section, keyword)))
                        .flatMap(List::stream)
                        .distinct()
                        .filter(field -> !seenFields.contains(field)))
                .as("fields of api/gateway.txt that never occurred")
                .isEmpty();
    }

    private JsonMap value(Json stream) throws InterruptedException {
        return notification(stream, "item").object("value").orElseThrow();
    }

    /** Returns fields of a request's operation. An incoming stream has no request, and has the items of a call. */
    private List<Field> fields(Json id, String keyword) {
        return description.fields(sections.getOrDefault(id, "operation call"), keyword);
    }

    private JsonMap check(JsonMap object, List<Field> fields) {
        assertThat(fields)
                .map(Field::name)
                .as("fields that api/gateway.txt has for %s", object)
                .containsAll(object.fields().keySet());
        for (Field field : fields) {
            Optional<Json> value = object.get(field.name());
            assertThat(value.map(given -> field.alternatives().stream().anyMatch(type -> fits(given, type)))
                            .orElse(field.isOptional()))
                    .as("%s has %s", object, field)
                    .isTrue();
            value.ifPresent(given -> seenFields.add(field));
        }
        return object;
    }

    private boolean fits(Json value, String type) {
        if (value instanceof Json.Array array) {
            return type.startsWith("[")
                    && array.values().stream().allMatch(each -> fits(each, type.substring(1, type.length() - 1)));
        }
        if (value instanceof JsonMap object && !description.fieldsOf(type).isEmpty()) {
            check(object, description.fieldsOf(type));
            return true;
        }
        return switch (type) {
            case "string" -> value instanceof Json.Text;
            case "integer" ->
                value instanceof Json.Decimal number && number.asLong().isPresent();
            case "number" -> value instanceof Json.Decimal;
            case "boolean" -> value instanceof Json.Bool;
            case "map" -> value instanceof JsonMap;
            default ->
                value instanceof Json.Text text
                        && description.lines("enum " + type, "word").contains(text.value());
        };
    }
}
