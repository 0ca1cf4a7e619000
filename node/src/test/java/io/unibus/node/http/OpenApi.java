package io.unibus.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.unibus.node.http.exchange.HttpAnswer;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Validates answers against the description of the API that the node serves. */
final class OpenApi {
    private static final String ID = "https://unibus.invalid/openapi.yaml";
    private static final Set<String> METHODS = Set.of("get", "post", "put", "patch", "delete");

    private final JsonNode root;
    private final SchemaRegistry schemas;
    private final Set<String> answerFields;

    private OpenApi(String yaml) {
        this.root = new YAMLMapper().readTree(yaml);
        this.schemas = SchemaRegistry.withDefaultDialect(
                SpecificationVersion.DRAFT_2020_12, builder -> builder.schemas(Map.of(ID, yaml)));
        this.answerFields = AnswerFields.described(
                root, operations().stream().collect(Collectors.toMap(name -> name, name -> root.at(pointer(name)))));
    }

    static OpenApi load() {
        try (InputStream yaml = Objects.requireNonNull(OpenApi.class.getResourceAsStream("openapi.yaml"))) {
            return new OpenApi(new String(yaml.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Returns all operations in the form {@code GET /rooms/{room}}. */
    Set<String> operations() {
        Set<String> operations = new TreeSet<>();
        for (Map.Entry<String, JsonNode> path : root.get("paths").properties()) {
            for (String member : path.getValue().propertyNames()) {
                if (METHODS.contains(member)) {
                    operations.add(member.toUpperCase(java.util.Locale.ROOT) + " " + path.getKey());
                }
            }
        }
        return operations;
    }

    /**
     * Returns the problem codes that an operation documents for a status; empty when it does not document the status.
     */
    Set<String> codes(String operation, String status) {
        Set<String> codes = new TreeSet<>();
        response(operation, status)
                .ifPresent(response -> response.at(
                                "/content/application~1problem+json/schema/allOf/1/properties/code/enum")
                        .forEach(code -> codes.add(code.asString())));
        return codes;
    }

    Set<String> statuses(String operation) {
        return new TreeSet<>(root.at(pointer(operation) + "/responses").propertyNames());
    }

    /** Returns the fields that answers may have, named as by {@link AnswerFields}. */
    Set<String> answerFields() {
        return new TreeSet<>(answerFields);
    }

    /** Fails unless the answer is documented for {@code operation}. */
    void requireDescribed(String operation, HttpResponse<String> answer) {
        Set<String> undescribed = AnswerFields.sent(operation, answer);
        undescribed.removeAll(answerFields);
        undescribed.removeIf(AnswerFields::isFreeForm);
        assertThat(undescribed)
                .as("Fields that docs/openapi.yaml does not describe")
                .isEmpty();
        String status = Integer.toString(answer.statusCode());
        JsonNode response = response(operation, status)
                .orElseThrow(() -> new AssertionError(operation + " is not described with " + status));
        response.path("headers").properties().stream()
                .filter(header -> resolved(header.getValue()).path("required").asBoolean(false))
                .forEach(header -> assertThat(answer.headers().firstValue(header.getKey()))
                        .as(operation + " " + status + " " + header.getKey())
                        .isPresent());
        String mediaType = answer.headers()
                .firstValue("Content-Type")
                .map(type -> type.replaceFirst(";.*", ""))
                .orElse("none");
        if (!response.has("content")) {
            assertThat(answer.body()).isEmpty();
            return;
        }
        assertThat(response.get("content").propertyNames()).contains(mediaType);
        if (mediaType.equals(HttpAnswer.JSON) || mediaType.equals(HttpAnswer.PROBLEM)) {
            String schema = responsePointer(operation, status) + "/content/" + escape(mediaType) + "/schema";
            assertThat(errors(schema, answer.body()))
                    .as(operation + " answered " + answer.body())
                    .isEmpty();
        }
    }

    /** Returns the errors of a request body by the schema of {@code operation}. */
    List<Error> requestErrors(String operation, String body) {
        return errors(pointer(operation) + "/requestBody/content/application~1json/schema", body);
    }

    /**
     * Returns the mistakes of the description: fields without a value, which an unquoted comma in a text causes,
     * references without a target, operations with the same name, and objects without a name of their own, around which
     * generated clients leave the other fields empty.
     */
    List<String> faults() {
        List<String> faults = new ArrayList<>();
        collectFaults("", root, new HashSet<>(), faults);
        return faults;
    }

    private void collectFaults(String pointer, JsonNode node, Set<String> names, List<String> faults) {
        if (node.isNull()) {
            faults.add(pointer + " has no value");
        }
        if (node.has("$ref")
                && root.at(node.get("$ref").asString().substring(1)).isMissingNode()) {
            faults.add(pointer + " refers to nothing");
        }
        if (node.has("operationId") && !names.add(node.get("operationId").asString())) {
            faults.add(pointer + " has the name of another operation");
        }
        if (node.path("additionalProperties").isBoolean() && !pointer.matches("/components/schemas/[^/]+")) {
            faults.add(pointer + " is an object without a name: move it to components/schemas");
        }
        int index = 0;
        for (JsonNode item : node.isArray() ? node : List.<JsonNode>of()) {
            collectFaults(pointer + "/" + index++, item, names, faults);
        }
        node.properties()
                .forEach(child ->
                        collectFaults(pointer + "/" + escape(child.getKey()), child.getValue(), names, faults));
    }

    /** Returns the mistakes of the examples in the description. */
    List<String> exampleErrors() {
        List<String> errors = new ArrayList<>();
        collectExampleErrors("", root, errors);
        return errors;
    }

    private void collectExampleErrors(String pointer, JsonNode node, List<String> errors) {
        if (node.has("schema") && node.has("examples")) {
            node.get("examples").properties().forEach(example -> {
                for (Error error : errors(
                        pointer + "/schema", example.getValue().get("value").toString())) {
                    errors.add(pointer + "/examples/" + example.getKey() + ": " + error);
                }
            });
        }
        node.properties()
                .forEach(child ->
                        collectExampleErrors(pointer + "/" + escape(child.getKey()), child.getValue(), errors));
    }

    private List<Error> errors(String pointer, String json) {
        return schemas.getSchema(SchemaLocation.of(ID + "#" + pointer))
                .validate(
                        json,
                        InputFormat.JSON,
                        context -> context.executionConfig(config -> config.formatAssertionsEnabled(true)));
    }

    private Optional<JsonNode> response(String operation, String status) {
        JsonNode response = root.at(responsePointer(operation, status));
        return response.isMissingNode() ? Optional.empty() : Optional.of(response);
    }

    private JsonNode resolved(JsonNode node) {
        JsonNode reference = node.path("$ref");
        return reference.isMissingNode() ? node : root.at(reference.asString().substring(1));
    }

    private String responsePointer(String operation, String status) {
        String pointer = pointer(operation) + "/responses/" + status;
        JsonNode reference = root.at(pointer + "/$ref");
        return reference.isMissingNode() ? pointer : reference.asString().substring(1);
    }

    private static String pointer(String operation) {
        String[] methodAndPath = operation.split(" ", 2);
        return "/paths/" + escape(methodAndPath[1]) + "/" + methodAndPath[0].toLowerCase(java.util.Locale.ROOT);
    }

    /** Escapes a name for a JSON pointer (RFC 6901). */
    private static String escape(String name) {
        return name.replace("~", "~0").replace("/", "~1");
    }
}
