package io.unibus.node.http;

import io.unibus.node.http.exchange.HttpAnswer;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Names the fields of answers, both as the description of the API has them and as a node sends them. A name is like
 * {@code GET /status: node.name}, or {@code problem: head.hash} for the problems of all operations.
 */
final class AnswerFields {
    private static final String PROBLEM = "problem";
    private static final JsonMapper JSON = new JsonMapper();

    private final JsonNode description;
    private final Set<String> names = new TreeSet<>();

    private AnswerFields(JsonNode description) {
        this.description = description;
    }

    /** Returns the described fields. */
    static Set<String> described(JsonNode description, Map<String, JsonNode> operations) {
        AnswerFields fields = new AnswerFields(description);
        operations.forEach((name, operation) -> {
            for (JsonNode response : operation.path("responses")) {
                for (Map.Entry<String, JsonNode> content :
                        fields.resolved(response).path("content").properties()) {
                    String prefix = prefix(name, content.getKey());
                    fields.addDescribed(prefix, content.getValue().path("schema"));
                    fields.addDescribed(prefix, content.getValue().path("x-line-schema"));
                }
            }
        });
        return fields.names;
    }

    private void addDescribed(String prefix, JsonNode schema) {
        if (schema.has("$ref")) {
            addDescribed(prefix, resolved(schema));
        }
        if (schema.has("items")) {
            addDescribed(prefix, schema.get("items"));
        }
        schema.path("allOf").forEach(part -> addDescribed(prefix, part));
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            names.add(prefix + field.getKey());
            addDescribed(prefix + field.getKey() + ".", field.getValue());
        }
    }

    private JsonNode resolved(JsonNode node) {
        return node.has("$ref") ? description.at(node.get("$ref").asString().substring(1)) : node;
    }

    /** Returns the fields of an answer in JSON or JSON lines; none for another format. */
    static Set<String> sent(String operation, HttpResponse<String> answer) {
        String mediaType = answer.headers().firstValue("Content-Type").orElse("");
        Set<String> fields = new TreeSet<>();
        if (mediaType.endsWith("json")) {
            answer.body().lines().forEach(line -> addSent(prefix(operation, mediaType), JSON.readTree(line), fields));
        }
        return fields;
    }

    private static void addSent(String prefix, JsonNode value, Set<String> fields) {
        if (value.isArray()) {
            value.forEach(item -> addSent(prefix, item, fields));
        }
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            fields.add(prefix + field.getKey());
            addSent(prefix + field.getKey() + ".", field.getValue(), fields);
        }
    }

    /** Returns whether a field is within an object whose names are data, and so are not described. */
    static boolean isFreeForm(String field) {
        return field.matches("GET /console/audit: (lines|handles|subjects)\\..*");
    }

    private static String prefix(String operation, String mediaType) {
        return (mediaType.equals(HttpAnswer.PROBLEM) ? PROBLEM : operation) + ": ";
    }
}
