package io.unibus.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.api.GatewayDescription.Field;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Compares the gateway's {@code openapi.yaml} with {@code api/gateway.txt}. */
final class GatewayOpenApiTest {
    private static final Path FILE = Path.of("../gateway/src/main/resources/io/unibus/gateway/http/openapi.yaml");
    private static final String JSON = "/content/application~1json/schema";

    private final GatewayDescription description;
    private final JsonNode root;
    private final GatewayGaps gaps = new GatewayGaps("openapi");

    GatewayOpenApiTest() throws IOException {
        description = GatewayDescription.read();
        root = new YAMLMapper().readTree(Files.readString(FILE));
    }

    @Test
    void operationsAreTheDescribedOnes() throws IOException {
        assertThat(root.findValuesAsString("operationId"))
                .containsExactlyInAnyOrderElementsOf(description.names("operation"));
        for (String name : description.names("operation")) {
            String section = "operation " + name;
            String[] route = description.lines(section, "route").get(0).split(" ", -1);
            JsonNode operation = root.path("paths").path(route[1]).path(route[0].toLowerCase(Locale.ROOT));
            assertThat(operation.findValuesAsString("operationId"))
                    .as("route of %s", name)
                    .containsExactly(name);
            compareRequest(section, operation, route[1], route[2]);
            compareResponse(section, operation.at("/responses/200"));
        }

        gaps.assertIntended();
    }

    @Test
    void errorsHaveTheDescribedStatuses() {
        List<String> listed = new ArrayList<>();
        root.at("/components/responses/Problem/x-codes")
                .properties()
                .forEach(
                        status -> strings(status.getValue()).forEach(code -> listed.add(code + " " + status.getKey())));

        assertThat(listed)
                .hasSameElementsAs(Stream.of("code", "call", "http")
                        .flatMap(keyword -> description.lines("errors", keyword).stream())
                        .map(line -> line.replaceFirst(" -\\d+", ""))
                        .toList());
    }

    private void compareRequest(String section, JsonNode operation, String path, String body) {
        Map<Boolean, List<Field>> inPath = description.fields(section, "param").stream()
                .collect(Collectors.partitioningBy(field -> path.contains("{" + field.name() + "}")));
        assertThat(parameters(operation, "path"))
                .as(section)
                .containsExactlyInAnyOrderElementsOf(
                        inPath.get(true).stream().map(Field::name).toList());
        assertThat(parameters(operation, "query"))
                .as(section)
                .containsExactlyInAnyOrderElementsOf(description.lines(section, "query"));
        assertThat(operation.has("requestBody")).as("%s has a body", section).isEqualTo(!body.equals("none"));
        if (body.equals("fields")) {
            compareFields(inPath.get(false), operation.at("/requestBody" + JSON));
        }
    }

    private void compareResponse(String section, JsonNode response) {
        List<Field> items = description.fields(section, "item");
        if (items.isEmpty()) {
            compareFields(description.fields(section, "result"), response.at(JSON));
        } else {
            compareFields(items, response.at("/content/text~1event-stream/x-item"));
        }
    }

    private void compareFields(List<Field> fields, JsonNode reference) {
        assertThat(reference.has("$ref")).as("a named schema has %s", fields).isTrue();
        String schema = reference.path("$ref").asString().replaceFirst(".*/", "");
        JsonNode properties = resolve(reference).path("properties");
        List<String> required = strings(resolve(reference).path("required"));
        List<String> listed = properties.propertyNames().stream()
                .map(name -> required.contains(name) ? name : name + "?")
                .toList();
        List<String> described = fields.stream()
                .map(field -> field.name() + (field.isOptional() ? "?" : ""))
                .toList();
        gaps.note(schema + " lacks", described, listed);
        gaps.note(schema + " adds", listed, described);
        fields.stream()
                .filter(field -> properties.has(field.name()))
                .forEach(
                        field -> compareType(schema + "." + field.name(), field.type(), properties.path(field.name())));
    }

    private void compareType(String place, String type, JsonNode schema) {
        String[] alternatives = type.split("\\|", -1);
        if (alternatives.length > 1) {
            for (int i = 0; i < alternatives.length; i++) {
                compareType(place, alternatives[i], schema.path("oneOf").path(i));
            }
        } else if (type.startsWith("[")) {
            compareType(place, type.substring(1, type.length() - 1), schema.path("items"));
        } else if (description.names("value").contains(type)) {
            compareFields(description.fieldsOf(type), schema);
        } else if (description.names("enum").contains(type)) {
            assertThat(strings(schema.path("enum")))
                    .as(place)
                    .hasSameElementsAs(description.lines("enum " + type, "word"));
        } else {
            assertThat(schema.path("type").asString("")).as(place).isEqualTo(type.equals("map") ? "object" : type);
        }
    }

    private List<String> parameters(JsonNode operation, String place) {
        return operation
                .path("parameters")
                .valueStream()
                .map(this::resolve)
                .filter(parameter -> parameter.path("in").asString().equals(place))
                .map(parameter -> parameter.path("name").asString())
                .toList();
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? root.at(node.path("$ref").asString().substring(1)) : node;
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }
}
