package io.neurocache.neuroctl.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.neurocache.neuroctl.command.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EventsTest {
    /**
     * The fields of an event, which remember those that were read although it has none like them.
     */
    private static final class Fields extends LinkedHashMap<String, JsonNode> {
        private static final long serialVersionUID = 1;

        final transient List<String> missing = new ArrayList<>();

        @Override
        public @Nullable JsonNode get(Object name) {
            if (!containsKey(name)) {
                missing.add(String.valueOf(name));
            }
            return super.get(name);
        }
    }

    /** Returns an event with all fields of its type; the choice selects among the enum values. */
    private static ObjectNode event(JsonNode schema, String type, int choice, Fields fields) {
        ObjectNode event = new ObjectNode(JsonNodeFactory.instance, fields).put("type", type);
        for (var property : schema.at("/$defs/" + type + "/properties").properties()) {
            String name = property.getKey();
            JsonNode values = property.getValue().path("enum");
            switch (property.getValue().path("type").asText()) {
                case "array" -> event.putArray(name).add("<" + name + ">");
                case "boolean" -> event.put(name, choice % 2 == 0);
                default ->
                        event.put(
                                name,
                                values.isEmpty()
                                        ? "<" + name + ">"
                                        : values.get(Math.min(choice, values.size() - 1)).asText());
            }
        }
        return event;
    }

    @Test
    void everyTypeIsDescribedByFieldsThatItHas() throws IOException {
        JsonNode schema =
                Json.parse(Files.readString(Path.of("../docs/reference/wire.schema.json")));
        List<String> types =
                schema.path("$defs")
                        .propertyStream()
                        .map(Map.Entry::getKey)
                        .filter(name -> name.startsWith("line-"))
                        .map(name -> name.substring("line-".length()))
                        .toList();
        assertTrue(types.size() > 15, types::toString);
        for (String type : types) {
            for (int choice = 0; choice < 4; choice++) {
                Fields fields = new Fields();
                String text = EventsCommand.describe(event(schema, type, choice, fields));
                assertEquals(List.of(), fields.missing, type);
                assertFalse(text.isBlank(), type);
            }
        }
    }

    @Test
    void anAlertSaysWhatIsWrongAndWhatToDo() throws IOException {
        String alert =
                """
                {"type":"alert","state":"started","severity":"error",
                 "message":"http://app:9001 does not respond.","hint":"Check the server."}
                """;
        assertEquals(
                "error: http://app:9001 does not respond. Check the server.",
                EventsCommand.describe(Json.parse(alert)));
    }
}
