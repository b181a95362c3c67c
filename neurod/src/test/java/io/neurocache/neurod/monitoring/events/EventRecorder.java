package io.neurocache.neurod.monitoring.events;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.neurod.common.json.JsonReader;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.monitoring.events.journal.EventText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Records published events after validating them against the schema. Confined to one thread. */
final class EventRecorder implements Consumer<EventBody> {
    private static final WireSchema SCHEMA = WireSchema.read();

    private final List<Event> events = new ArrayList<>();

    /** A published event. */
    record Event(String type, String members) {
        Object get(String name) {
            try {
                Object value = JsonReader.object("{" + members + "}").get(name);
                return value == null ? "null" : value;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Map<String, Object> all() {
            try {
                return JsonReader.object("{" + members + "}");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void accept(EventBody body) {
        String type = body.type();
        String members = EventText.members(body);
        SCHEMA.accept(type, members);
        // Other nodes must be able to read it.
        assertEquals(
                members,
                EventText.members(assertDoesNotThrow(() -> EventText.body(type, members))));
        events.add(new Event(type, members));
    }

    /** Returns and removes the events recorded so far. */
    List<Event> drain() {
        List<Event> all = List.copyOf(events);
        events.clear();
        return all;
    }

    Event drainOne() {
        List<Event> all = drain();
        if (all.size() != 1) {
            throw new AssertionError("expected one event: " + all);
        }
        return all.getFirst();
    }

    /** Returns and removes the events as lines of type and fields. */
    List<String> drainText() {
        return drain().stream().map(each -> each.type() + " " + each.members()).toList();
    }
}
