package io.neurocache.neurod.monitoring.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Validates events against docs/reference/wire.schema.json. Confined to one thread. */
final class WireSchema {
    private static final Path FILE = Path.of("../docs/reference/wire.schema.json");

    private final ObjectNode text;
    private final SchemaRegistry registry =
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private final Map<String, Schema> schemas = new HashMap<>();

    private WireSchema(ObjectNode text) {
        this.text = text;
    }

    static WireSchema read() {
        return new WireSchema((ObjectNode) new ObjectMapper().readTree(FILE.toFile()));
    }

    /** Returns the event types that a line may have. */
    List<String> types() {
        List<String> types = new ArrayList<>();
        text.get("$defs")
                .propertyNames()
                .forEach(name -> {
                    if (name.startsWith("line-")) {
                        types.add(name.substring("line-".length()));
                    }
                });
        return types;
    }

    /** Returns the errors of a line of {@code /wire/history}. */
    List<String> lineErrors(String line) {
        return errors(schema("", text), line);
    }

    /** Returns the errors of the data of a server-sent event. */
    List<String> dataErrors(String type, String data) {
        ObjectNode one = text.deepCopy();
        one.remove("oneOf");
        one.put("$ref", "#/$defs/" + type);
        return errors(schema(type, one), data);
    }

    private Schema schema(String name, JsonNode of) {
        return schemas.computeIfAbsent(name, _ -> registry.getSchema(of));
    }

    private static List<String> errors(Schema schema, String json) {
        return schema.validate(json, InputFormat.JSON).stream().map(Error::toString).toList();
    }

    /** Asserts that an event with these fields is valid, as a line and as data. */
    void accept(String type, String members) {
        String common = "\"t\":1,\"node\":1" + (members.isEmpty() ? "" : "," + members);
        assertEquals(List.of(), dataErrors(type, "{" + common + "}"), type);
        String line = "{\"seq\":1,\"type\":\"" + type + "\"," + common + "}";
        assertEquals(List.of(), lineErrors(line), type);
    }

    void reject(String type, String members) {
        String data = "{\"t\":1,\"node\":1," + members + "}";
        assertFalse(dataErrors(type, data).isEmpty(), () -> type + " is accepted: " + data);
    }
}
