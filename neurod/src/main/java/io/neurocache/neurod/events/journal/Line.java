package io.neurocache.neurod.events.journal;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.JsonRecords;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A line of the journal. Readers select lines by the fields at the start, and send them on as they
 * are, so the body is parsed only on request.
 *
 * @param id the event's id
 * @param type its name
 * @param text the complete line without its line break
 * @param dataStart the offset of the fields after the type
 */
record Line(long id, String type, long millis, int node, long source, String text, int dataStart) {
    static final String SNAPSHOT = "snapshot";

    private static final Pattern START =
            Pattern.compile(
                    "\\{\"seq\":(\\d{1,18}),\"type\":\"([a-z][a-z-]{0,31})\","
                        + "(\"t\":(\\d{1,18})),\"node\":([1-9]\\d{0,9})(?:,\"src\":(\\d{1,18}))?[,}]");

    private static final Map<String, Class<?>> RECORDS =
            Stream.of(EventBody.class.getPermittedSubclasses())
                    .collect(Collectors.toMap(EventBody::typeOf, record -> record));

    static Line of(long id, Event event) {
        String text = event.line(id);
        return new Line(
                id,
                event.body().type(),
                event.millis(),
                event.node(),
                event.source(),
                text,
                text.indexOf("\"t\":"));
    }

    /**
     * Parses a line.
     *
     * @throws IOException if it is not a line of a journal
     */
    static Line parse(String text) throws IOException {
        Matcher start = START.matcher(text);
        if (!start.lookingAt() || !text.endsWith("}") || number(start, 5) > Integer.MAX_VALUE) {
            String shown = text.length() <= 80 ? text : text.substring(0, 80) + "…";
            throw new IOException("not a journal line: " + shown);
        }
        return new Line(
                number(start, 1),
                start.group(2),
                number(start, 4),
                (int) number(start, 5),
                number(start, 6),
                text,
                start.start(3));
    }

    private static long number(Matcher match, int group) {
        return match.group(group) == null ? 0 : Long.parseLong(match.group(group));
    }

    /**
     * Parses the whole line.
     *
     * @throws IOException if it is not JSON
     * @throws IllegalArgumentException if its type is unknown, or has other fields
     */
    Event event() throws IOException {
        Class<?> record = RECORDS.get(type);
        if (record == null) {
            throw new IllegalArgumentException("unknown type " + type);
        }
        return new Event(
                millis, node, source, (EventBody) JsonRecords.read(ByteString.utf8(text), record));
    }

    /** Returns the JSON object for a server-sent event: the line without id and type. */
    String data() {
        return "{" + text.substring(dataStart);
    }
}
