package io.neurocache.neurod.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.raft.wire.Default;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Generates openapi.json: the operations of openapi.yaml, with the schemas of the records that the
 * node sends. There, {@code {"record": NAME}} stands for such a schema, {@code "query"} for the
 * parameters, and {@code "json"} for the content of a body.
 */
class OpenApiTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Path TEMPLATE = Path.of("src/test/resources/openapi.yaml");
    private static final Path HANDLERS = Path.of("src/main/java/io/neurocache/neurod/admin");

    /**
     * The endpoints that only nodes, neuroctl and the dashboard use. They may change in any
     * release.
     */
    private static final Set<String> INTERNAL =
            Set.of(
                    "/ui",
                    "/wire/history",
                    "/admin/sample",
                    "/admin/counts",
                    "/admin/past",
                    "/admin/prediction",
                    "/admin/checks",
                    "/admin/config/source",
                    "/admin/stored",
                    "/admin/raft",
                    "/admin/relay",
                    "/admin/invite",
                    "/admin/invitations",
                    "/admin/invitations/revoke",
                    "/admin/join",
                    "/admin/leave");

    private final ObjectNode schemas = JSON.createObjectNode();

    private static ObjectNode template() throws IOException {
        return JSON.valueToTree(new Yaml().load(Files.readString(TEMPLATE)));
    }

    @Test
    void schemasMatchTheRecords() throws IOException {
        ObjectNode file = template();
        expand(file);
        file.withObject("components").set("schemas", schemas);
        Generated.assertFile("openapi.json", file);
    }

    @Test
    void documentsEveryOperatorApiPath() throws IOException {
        Set<String> served = new TreeSet<>(Set.of("/purge", "/purge/{index}", "/cache/{key}"));
        Pattern.compile("\"(/[\\w./]+)\"(?=, \"/| ->)")
                .matcher(Files.readString(HANDLERS.resolve("OperatorHandler.java")))
                .results()
                .forEach(path -> served.add(path.group(1)));
        Set<String> described = new TreeSet<>(INTERNAL);
        template().get("paths").propertyNames().forEach(described::add);
        assertEquals(served, described);
    }

    private void expand(JsonNode node) {
        node.forEach(this::expand);
        if (!(node instanceof ObjectNode object)) {
            return;
        }
        JsonNode name = object.remove("record");
        if (name != null) {
            try {
                object.setAll(schema(Class.forName("io.neurocache." + name.asString())));
            } catch (ClassNotFoundException e) {
                throw new AssertionError(e);
            }
        }
        JsonNode schema = object.remove("json");
        if (schema != null) {
            object.withObject("content").putObject("application/json").set("schema", schema);
        }
        JsonNode query = object.remove("query");
        if (query != null) {
            for (Map.Entry<String, JsonNode> each : query.properties()) {
                ObjectNode parameter = object.withArray("parameters").addObject();
                parameter.put("name", each.getKey()).put("in", "query");
                parameter.set("description", each.getValue());
                parameter.set("schema", ofType("string"));
            }
        }
    }

    private ObjectNode schema(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return arguments.length == 1
                    ? ofType("array").set("items", schema(arguments[0]))
                    : ofType("object").set("additionalProperties", schema(arguments[1]));
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            return reference(plain);
        }
        if (plain.isSealed() && !plain.isEnum()) {
            ArrayNode forms = JSON.createArrayNode();
            for (Class<?> form : plain.getPermittedSubclasses()) {
                forms.add(schema(form));
            }
            return JSON.createObjectNode().set("anyOf", forms);
        }
        return switch (plain.isEnum() ? "String" : plain.getSimpleName()) {
            case "String" -> ofType("string");
            case "boolean", "Boolean" -> ofType("boolean");
            case "int", "Integer", "long", "Long" -> ofType("integer");
            case "double", "Double" -> ofType("number");
            default -> throw new AssertionError("no schema for " + plain);
        };
    }

    private ObjectNode reference(Class<?> record) {
        String name = record.getName().replaceAll(".*\\.|AdminReply|Json|Api|\\$", "");
        if (!schemas.has(name)) {
            addFields(schemas.putObject(name).put("type", "object"), record);
        }
        return JSON.createObjectNode().put("$ref", "#/components/schemas/" + name);
    }

    private void addFields(ObjectNode object, Class<?> record) {
        for (RecordComponent field : record.getRecordComponents()) {
            if (field.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                addFields(object, field.getType());
                continue;
            }
            String name =
                    PropertyNamingStrategies.SNAKE_CASE.nameForField(null, null, field.getName());
            ObjectNode value = schema(field.getGenericType());
            if (field.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                value =
                        JSON.createObjectNode()
                                .set(
                                        "anyOf",
                                        JSON.createArrayNode().add(value).add(ofType("null")));
            } else if (!field.getAccessor().isAnnotationPresent(Default.class)) {
                object.withArray("required").add(name);
            }
            object.withObject("properties").set(name, value);
        }
        for (Method derived : record.getDeclaredMethods()) {
            JsonProperty property = derived.getAnnotation(JsonProperty.class);
            if (property != null && property.access() == JsonProperty.Access.READ_ONLY) {
                object.withArray("required").add(derived.getName());
                object.withObject("properties")
                        .set(derived.getName(), schema(derived.getGenericReturnType()));
            }
        }
    }

    private static ObjectNode ofType(String type) {
        return JSON.createObjectNode().put("type", type);
    }
}
