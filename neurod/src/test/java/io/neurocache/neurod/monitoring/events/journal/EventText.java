package io.neurocache.neurod.monitoring.events.journal;

import io.neurocache.base.Check;
import io.neurocache.raft.wire.JsonRecords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts events from and to the text of their fields, for tests. */
public final class EventText {
    private EventText() {}

    /** Parses fields as they would come from a journal. */
    public static EventBody body(String type, String members) throws IOException {
        String start = "{\"seq\":1,\"type\":\"" + type + "\",\"t\":1,\"node\":1";
        return event(start + (members.isEmpty() ? "" : ",") + members + "}").body();
    }

    /** Parses a line of a journal. */
    public static Event event(String line) throws IOException {
        Matcher start = Pattern.compile("(,\"node\":(\\d+))(?:,\"src\":(\\d+))?").matcher(line);
        Check.argument(start.find(), "no node");
        Event own =
                Event.ofPeer(
                        Integer.parseInt(start.group(2)),
                        line.substring(0, start.end(1)) + line.substring(start.end()));
        long source = start.group(3) == null ? 0 : Long.parseLong(start.group(3));
        return new Event(own.millis(), own.node(), source, own.body());
    }

    /** Returns the fields without braces. */
    public static String members(EventBody body) {
        String json = new String(JsonRecords.bytes(body), StandardCharsets.UTF_8);
        return json.substring(1, json.length() - 1);
    }

    /** Returns a line of a journal. */
    public static String line(long id, Event event) {
        return event.line(id);
    }
}
