package io.unibus.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.api.GatewayDescription.Field;
import io.unibus.api.GatewayDescription.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;

/** Writes the gateway's {@code openapi.yaml}. */
final class OpenApiDocument {
    private static final String HEAD = "# Generated from api/gateway.txt and api/gateway-http.yaml. Do not edit.\n";
    private static final String JSON = "/content/application~1json";
    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(YAMLWriteFeature.MINIMIZE_QUOTES, YAMLWriteFeature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
            .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER, YAMLWriteFeature.SPLIT_LINES)
            .build();

    private final GatewayDescription description;
    private final OpenApiSchemas schemas;
    private final ObjectNode root = YAML.createObjectNode();

    private OpenApiDocument(GatewayDescription description) {
        this.description = description;
        this.schemas = new OpenApiSchemas(description);
    }

    /**
     * Returns the text of the document.
     *
     * @param httpParts YAML that is merged over the generated parts, and gives the order of the topmost keys
     * @param gaps receives the fields in which the uses of one schema differ
     */
    static String of(GatewayDescription description, String httpParts, GatewayGaps gaps) {
        OpenApiDocument document = new OpenApiDocument(description);
        description.names("operation").forEach(document::addOperation);
        document.addErrorCodes();
        document.root.withObject("/components").set("schemas", document.schemas.components(gaps));

        ObjectNode written = (ObjectNode) YAML.readTree(httpParts);
        merge(written, document.root);
        return HEAD + YAML.writeValueAsString(written.setAll(document.root));
    }

    private void addOperation(String name) {
        String section = "operation " + name;
        String route = description.only(section, "route").text();
        String summary = description.head(section).remark();
        assertThat(route).as(section).matches("[A-Z]+ /\\S+ (none|fields|content|optional-content)");
        assertThat(summary).as("%s needs a summary after '--'", section).isNotEmpty();

        String[] words = route.split(" ", -1);
        ObjectNode operation = root.withObject("/paths")
                .withObjectProperty(words[1])
                .withObjectProperty(words[0].toLowerCase(Locale.ROOT));
        assertThat(operation.isEmpty())
                .as("%s needs a route of its own", section)
                .isTrue();
        operation.put("operationId", name).put("summary", summary);
        for (String parameter : addParameters(section, words[1])) {
            operation.withArrayProperty("parameters").addObject().put("$ref", "#/components/parameters/" + parameter);
        }
        if (words[2].equals("fields")) {
            List<Field> fields = description.fields(section, "param").stream()
                    .filter(param -> !words[1].contains("{" + param.name() + "}"))
                    .toList();
            operation.withObject("/requestBody" + JSON).set("schema", schema(section, "request", fields));
        } else if (!words[2].equals("none")) {
            operation.putObject("requestBody").put("$ref", "#/components/requestBodies/Content");
        }
        addResponses(section, operation.putObject("responses"));
    }

    /** Adds the parameters of an operation to the components, and returns their keys. */
    private List<String> addParameters(String section, String path) {
        List<String> keys = new ArrayList<>();
        for (String segment : path.split("/", -1)) {
            if (segment.startsWith("{")) {
                String name = description
                        .param(section, segment.replaceAll("[{}]", ""))
                        .name();
                keys.add(share(name, parameter(name, "path", true, "string"), ""));
            }
        }
        for (Query query : description.queries(section)) {
            ObjectNode parameter = parameter(query.name(), "query", !query.isOptional(), query.type());
            keys.add(share(
                    query.line().aliasOr(query.name()), parameter, query.line().remark()));
        }
        if (description.lines(section, "param").contains("...start")) {
            keys.add("Last-Event-ID");
        }
        return keys;
    }

    private ObjectNode parameter(String name, String place, boolean isRequired, String type) {
        ObjectNode parameter = YAML.createObjectNode().put("name", name).put("in", place);
        if (isRequired) {
            parameter.put("required", true);
        }
        return parameter.set("schema", schemas.of(name, type));
    }

    /** Stores a parameter under a key, which it returns. Without a remark, it keeps that of an earlier use. */
    private String share(String key, ObjectNode parameter, String remark) {
        ObjectNode parameters = root.withObject("/components/parameters");
        String text =
                remark.isEmpty() ? parameters.path(key).path("description").asString("") : remark;
        if (!text.isEmpty()) {
            parameter.put("description", text);
        }
        JsonNode earlier = parameters.replace(key, parameter);
        assertThat(earlier == null || earlier.equals(parameter))
                .as("%s is both %s and %s: add 'as NAME' to the newer query", key, earlier, parameter)
                .isTrue();
        return key;
    }

    private void addResponses(String section, ObjectNode responses) {
        List<Field> items = new ArrayList<>(description.fields(section, "item"));
        ObjectNode success = responses.putObject("200").put("description", items.isEmpty() ? "Done." : "Events.");
        if (items.isEmpty()) {
            success.withObject(JSON).set("schema", schema(section, "response", description.fields(section, "result")));
        } else {
            // HTTP has no notification around an item, so the item itself has its number.
            items.add(new Field(section, "item", "seq", false, "integer", ""));
            success.withObject("/content/text~1event-stream").set("x-item", schema(section, "response", items));
        }
        responses.putObject("default").put("$ref", "#/components/responses/Problem");
    }

    private ObjectNode schema(String section, String keyword, List<Field> fields) {
        return schemas.refer(
                fields.isEmpty() ? "Empty" : description.only(section, keyword).text(), fields);
    }

    private void addErrorCodes() {
        Map<String, Set<String>> byStatus = new TreeMap<>();
        for (String keyword : List.of("code", "call", "http")) {
            for (String line : description.lines("errors", keyword)) {
                String[] words = line.split(" ", -1);
                byStatus.computeIfAbsent(words[words.length - 1], status -> new TreeSet<>())
                        .add(words[0]);
            }
        }
        root.withObject("/components/responses/Problem").set("x-codes", YAML.valueToTree(byStatus));
    }

    private static void merge(JsonNode source, ObjectNode target) {
        source.forEachEntry((name, value) -> {
            if (value.isObject()) {
                merge(value, target.withObjectProperty(name));
            } else {
                target.set(name, value);
            }
        });
    }
}
