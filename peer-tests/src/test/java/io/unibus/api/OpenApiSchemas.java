package io.unibus.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.api.GatewayDescription.Field;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Turns the types of {@code api/gateway.txt} into JSON schemas, and collects those that have a name. A schema with several uses has
 * the fields of all, and requires what all of them require.
 */
final class OpenApiSchemas {
    private static final Pattern WORD_START = Pattern.compile("(?:^|-)(.)");

    /** The properties of a named schema, and for each use the names of its fields, with "?" after the optional ones. */
    private record Schema(ObjectNode properties, List<List<String>> uses) {}

    private final GatewayDescription description;
    private final Map<String, Schema> named = new TreeMap<>();

    OpenApiSchemas(GatewayDescription description) {
        this.description = description;
    }

    /** Adds a use of a named schema, and returns a reference to it. */
    ObjectNode refer(String name, List<Field> fields) {
        Schema schema = named.computeIfAbsent(name, absent -> new Schema(object(), new ArrayList<>()));
        List<String> use = new ArrayList<>();
        for (Field field : fields) {
            if (field.name().equals("path")) { // only a program on stdio may name local files
                continue;
            }
            ObjectNode property = of(field.name(), field.type());
            if (!field.remark().isEmpty()) {
                property.put("description", field.remark());
            }
            JsonNode earlier = schema.properties().replace(field.name(), property);
            assertThat(earlier == null || earlier.equals(property))
                    .as("%s.%s is both %s and %s: give one use another schema", name, field.name(), earlier, property)
                    .isTrue();
            use.add(field.name() + (field.isOptional() ? "?" : ""));
        }
        schema.uses().add(use);
        return object().put("$ref", "#/components/schemas/" + name);
    }

    /** Returns the schema of a field, or of a name in a query. */
    ObjectNode of(String name, String type) {
        ObjectNode schema = object();
        List<String> words = description.lines("enum " + type, "word");
        if (type.contains("|")) {
            for (String alternative : type.split("\\|", -1)) {
                schema.withArrayProperty("oneOf").add(of(name, alternative));
            }
            return schema;
        }
        if (type.startsWith("[")) {
            return schema.put("type", "array").set("items", of(name, type.substring(1, type.length() - 1)));
        }
        if (!words.isEmpty()) {
            words.forEach(schema.put("type", "string").putArray("enum")::add);
            return schema;
        }
        if (type.equals("string") && name.matches("tick|(.+_)?(at|since|until)")) {
            return schema.put("type", type).put("format", "date-time");
        }
        return switch (type) {
            case "string", "number", "boolean" -> schema.put("type", type);
            case "integer" -> schema.put("type", type).put("format", "int64");
            case "map" -> schema.put("type", "object").set("additionalProperties", object().put("type", "string"));
            default -> refer(description.head("value " + type).aliasOr(pascalCase(type)), description.fieldsOf(type));
        };
    }

    /** Returns the named schemas, and notes where the uses of one differ. */
    ObjectNode components(GatewayGaps gaps) {
        ObjectNode components = object();
        named.forEach((name, schema) -> {
            Set<String> common = new LinkedHashSet<>(schema.uses().get(0));
            schema.uses().forEach(common::retainAll);
            schema.uses().forEach(use -> gaps.note(name + " sometimes has", use, common));

            ObjectNode component = components.putObject(name).put("type", "object");
            common.stream()
                    .filter(field -> !field.endsWith("?"))
                    .forEach(field -> component.withArrayProperty("required").add(field));
            if (!schema.properties().isEmpty()) {
                component.set("properties", schema.properties());
            }
        });
        return components;
    }

    private static String pascalCase(String name) {
        return WORD_START.matcher(name).replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT));
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
